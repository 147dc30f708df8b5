package io.cyxcloud.shardstore.engine.maintenance;

/** Limits the I/O rate of background work. */
@FunctionalInterface
public interface MaintenanceThrottle {
    /**
     * Charges completed work against the budget and sleeps for the corresponding time.
     *
     * @return false if the work should stop
     */
    boolean charge(long bytes);
}
