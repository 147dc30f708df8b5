package io.cyxcloud.console.core;

import java.util.HashMap;
import java.util.Map;

/** Limits concurrent transfers, in total and per user. Thread-safe. */
public final class TransferSlots {
    private final int totalMax;
    private final int perOwnerMax;
    private final Map<String, Integer> taken = new HashMap<>();
    private int total;

    public TransferSlots(int totalMax, int perOwnerMax) {
        this.totalMax = totalMax;
        this.perOwnerMax = perOwnerMax;
    }

    /** Takes a slot if one is free. The caller must then release it exactly once. */
    public synchronized boolean tryAcquire(String ownerId) {
        if (total >= totalMax || taken.getOrDefault(ownerId, 0) >= perOwnerMax) {
            return false;
        }
        total++;
        taken.merge(ownerId, 1, Integer::sum);
        return true;
    }

    public synchronized void release(String ownerId) {
        total--;
        taken.computeIfPresent(ownerId, (_, count) -> count == 1 ? null : count - 1);
    }
}
