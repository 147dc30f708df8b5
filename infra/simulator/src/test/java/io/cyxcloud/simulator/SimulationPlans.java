package io.cyxcloud.simulator;

import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.repair.core.RepairBudget;
import io.cyxcloud.repair.core.RepairLimits;

/** Plans for small clusters with high fault rates. */
final class SimulationPlans {
    private static final long HOUR_MS = 3_600_000;
    private static final long DURATION_MS = 2 * HOUR_MS;

    /** The yearly rate that yields one occurrence per run. */
    private static final double ONCE_PER_RUN = 365.25 * 24 * HOUR_MS / DURATION_MS;

    private SimulationPlans() {}

    static SimulationPlan highFaultRate(long seed) {
        return highFaultRate(seed, StorageClass.STANDARD, 24, 4);
    }

    static SimulationPlan highFaultRate(
            long seed, StorageClass storageClass, int nodes, int datacenters) {
        int racks = 3;
        return new SimulationPlan(
                seed,
                DURATION_MS,
                nodes,
                datacenters,
                racks,
                3,
                120,
                4 << 20,
                storageClass,
                new FaultRates(
                        1.5 * ONCE_PER_RUN / nodes,
                        1.5 * ONCE_PER_RUN / nodes,
                        4 * ONCE_PER_RUN / nodes,
                        5 * ONCE_PER_RUN / nodes,
                        ONCE_PER_RUN / nodes,
                        2 * ONCE_PER_RUN / nodes,
                        ONCE_PER_RUN / racks / datacenters,
                        0.5 * ONCE_PER_RUN / datacenters,
                        0,
                        ONCE_PER_RUN,
                        ONCE_PER_RUN,
                        3 * ONCE_PER_RUN / (1 + SimContext.PARTITIONS)),
                HOUR_MS / 4,
                RepairLimits.DEFAULT,
                new RepairBudget(8, 2, 128L << 20, 8L << 20, Long.MAX_VALUE),
                1,
                4 << 20);
    }
}
