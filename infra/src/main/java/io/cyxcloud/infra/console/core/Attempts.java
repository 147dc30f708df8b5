package io.cyxcloud.infra.console.core;

import io.cyxcloud.events.memory.BoundedMaps;
import java.util.Map;

/**
 * Limits failed sign-in attempts per address. An address that reaches the limit is blocked until its one-minute window ends. When the table is full, the oldest address is evicted. Thread-safe.
 */
public final class Attempts {
    static final int ADDRESSES_MAX = 1_000;
    private static final long WINDOW_MS = 60_000;

    private record Failed(int count, long sinceMs) {}

    private final int failuresMax;
    private final Map<String, Failed> failed = BoundedMaps.fifo(ADDRESSES_MAX);

    public Attempts(int failuresMax) {
        this.failuresMax = failuresMax;
    }

    /**
 * Returns whether the address may make another attempt.
 */
    public synchronized boolean mayTry(String address, long nowMs) {
        Failed before = failed.get(address);
        return before == null
                || nowMs - before.sinceMs() >= WINDOW_MS
                || before.count() < failuresMax;
    }

    public synchronized void failed(String address, long nowMs) {
        Failed before = failed.get(address);
        boolean goesOn = before != null && nowMs - before.sinceMs() < WINDOW_MS;
        failed.put(
                address,
                goesOn && before != null
                        ? new Failed(before.count() + 1, before.sinceMs())
                        : new Failed(1, nowMs));
    }

    public synchronized void succeeded(String address) {
        failed.remove(address);
    }
}
