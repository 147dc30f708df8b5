package io.cyxcloud.admin;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import java.util.HashMap;
import java.util.Map;

/** Limits how much a user without any admin permission can write to the audit log. Thread-safe. */
final class AuditBudget {
    private static final long CHARS_PER_MINUTE_MAX = 1 << 20;

    /** The fixed part of a request's two events. */
    private static final long OVERHEAD_CHARS = 1 << 10;

    private final Map<String, Long> usedChars = new HashMap<>();
    private long minute;

    /** Counts a request, or throws {@link AdminException} with status 429. */
    synchronized void charge(Caller caller, int requestChars) {
        if (caller.nowMs() / 60_000 != minute) {
            minute = caller.nowMs() / 60_000;
            usedChars.clear();
        }
        if (usedChars.merge(caller.credential().ownerId(), OVERHEAD_CHARS + requestChars, Long::sum)
                > CHARS_PER_MINUTE_MAX) {
            throw new AdminException(429, "too many requests: wait a minute");
        }
    }
}
