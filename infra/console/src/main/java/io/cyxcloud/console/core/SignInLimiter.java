package io.cyxcloud.console.core;

import io.cyxcloud.events.memory.BoundedMaps;
import java.util.Map;

/**
 * Limits failed sign-in attempts per address. An address that reaches the limit is blocked until
 * its one-minute window ends. A successful sign-in does not reset the count, or any user could
 * guess the keys of others. When the table is full, the oldest address is evicted. Thread-safe.
 */
public final class SignInLimiter {
    static final int ADDRESSES_MAX = 1_000;
    private static final long WINDOW_MS = 60_000;

    private record FailureWindow(int count, long sinceMs) {}

    private final int failuresMax;
    private final Map<String, FailureWindow> failures = BoundedMaps.fifo(ADDRESSES_MAX);

    public SignInLimiter(int failuresMax) {
        this.failuresMax = failuresMax;
    }

    /** Returns whether the address may make another attempt. */
    public synchronized boolean isAllowed(String address, long nowMs) {
        FailureWindow before = failures.get(address);
        return before == null
                || nowMs - before.sinceMs() >= WINDOW_MS
                || before.count() < failuresMax;
    }

    public synchronized void recordFailure(String address, long nowMs) {
        FailureWindow before = failures.get(address);
        boolean inWindow = before != null && nowMs - before.sinceMs() < WINDOW_MS;
        failures.put(
                address,
                inWindow && before != null
                        ? new FailureWindow(before.count() + 1, before.sinceMs())
                        : new FailureWindow(1, nowMs));
    }
}
