package io.cyxcloud.infra.usage.core;

import io.cyxcloud.events.usage.AccountUsage;
import java.util.List;

/**
 * How closely a recomputed statement matches the recorded one.
 */
public enum Agreement {
    FULL("the same"),
    /**
 * Access records and heartbeats expire from the log after a few days.
 */
    OF_BYTE_HOURS("the same byte-hours; that day's requests have expired from the log"),
    NONE("DIFFERENT: the log has changed, or another software version produced the statement");

    private final String text;

    Agreement(String text) {
        this.text = text;
    }

    /**
 * Returns a human-readable description.
 */
    public String text() {
        return text;
    }

    public static Agreement of(Statement stated, Statement again) {
        if (stated.equals(again)) {
            return FULL;
        }
        boolean lessAnswered =
                answered(again) < answered(stated) && held(again).equals(held(stated));
        return lessAnswered ? OF_BYTE_HOURS : NONE;
    }

    private static long answered(Statement statement) {
        return statement.lines().stream().mapToLong(AccountUsage::requestCount).sum();
    }

    private static List<AccountUsage> held(Statement statement) {
        return statement.lines().stream()
                .filter(line -> line.byteHours() > 0)
                .map(line -> new AccountUsage(line.kind(), line.account(), line.byteHours(), 0, 0))
                .toList();
    }
}
