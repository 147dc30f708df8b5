package io.cyxcloud.billing.usage.core;

import io.cyxcloud.events.usage.AccountUsage;
import java.util.List;

/** How closely a recomputed statement matches the recorded one. */
public enum StatementMatch {
    FULL("the same"),
    /** Access records and heartbeats expire from the log after a few days. */
    BYTE_HOURS_ONLY("the same byte-hours; that day's requests have expired from the log"),
    NONE("DIFFERENT: the log has changed, or another software version produced the statement");

    private final String text;

    StatementMatch(String text) {
        this.text = text;
    }

    /** Returns a human-readable description. */
    public String text() {
        return text;
    }

    public static StatementMatch of(UsageStatement stated, UsageStatement recomputed) {
        if (stated.equals(recomputed)) {
            return FULL;
        }
        boolean fewerRequests =
                requestCount(recomputed) < requestCount(stated)
                        && storageLines(recomputed).equals(storageLines(stated));
        return fewerRequests ? BYTE_HOURS_ONLY : NONE;
    }

    private static long requestCount(UsageStatement statement) {
        return statement.lines().stream().mapToLong(AccountUsage::requestCount).sum();
    }

    private static List<AccountUsage> storageLines(UsageStatement statement) {
        return statement.lines().stream()
                .filter(line -> line.byteHours() > 0)
                .map(line -> new AccountUsage(line.kind(), line.account(), line.byteHours(), 0, 0))
                .toList();
    }
}
