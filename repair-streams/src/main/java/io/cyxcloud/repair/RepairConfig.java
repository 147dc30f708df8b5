package io.cyxcloud.repair;

import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.ingest.core.ChunkSizing;
import io.cyxcloud.repair.core.RepairBudget;
import io.cyxcloud.repair.core.RepairLimits;
import io.cyxcloud.repair.core.balance.BalanceLimits;
import io.cyxcloud.repair.core.reencode.ReencodeLimits;
import java.nio.file.Path;

/**
 * Configuration of a repair process.
 *
 * @param stateDir directory of the decider's state stores; may be deleted while the process is
 *     stopped
 * @param streamThreads number of Kafka Streams threads for the decider
 * @param repairsInFlightMax chunks that this process rebuilds concurrently
 * @param limits grace period, lease and backoff of repairs
 * @param budget limits on the in-flight repairs that this process schedules
 * @param balance thresholds and rate limits of rebalancing
 * @param reencode timing and budget of re-encoding
 * @param dataPath the agent's memory and hedging settings
 */
public record RepairConfig(
        Path stateDir,
        int streamThreads,
        int repairsInFlightMax,
        RepairLimits limits,
        RepairBudget budget,
        BalanceLimits balance,
        ReencodeLimits reencode,
        IngestConfig dataPath) {
    public RepairConfig {
        if (streamThreads < 1 || streamThreads > 64) {
            throw new IllegalArgumentException(
                    "streamThreads " + streamThreads + ": expected 1..64");
        }
        if (repairsInFlightMax < 1 || repairsInFlightMax > 64) {
            throw new IllegalArgumentException(
                    "repairsInFlightMax " + repairsInFlightMax + ": expected 1..64");
        }
    }

    /** Multiplies the agent's rebuilds and their memory. The budget still limits each disk. */
    public RepairConfig scaledBy(int factor) {
        int count = factor * repairsInFlightMax;
        return new RepairConfig(
                stateDir,
                streamThreads,
                count,
                limits,
                budget,
                balance,
                reencode,
                dataPathFor(count));
    }

    /** A pack is re-encoded whole, which takes the memory of up to four rebuilds. */
    public int reencodingsInFlightMax() {
        return Math.ceilDiv(repairsInFlightMax, 4);
    }

    public static RepairConfig of(Path stateDir) {
        return of(
                stateDir,
                RepairLimits.DEFAULT,
                RepairBudget.DEFAULT,
                BalanceLimits.DEFAULT,
                ReencodeLimits.DEFAULT);
    }

    public static RepairConfig of(
            Path stateDir,
            RepairLimits limits,
            RepairBudget budget,
            BalanceLimits balance,
            ReencodeLimits reencode) {
        return new RepairConfig(stateDir, 1, 8, limits, budget, balance, reencode, dataPathFor(8));
    }

    /** Each rebuild has one window of 14 shards in memory. */
    private static IngestConfig dataPathFor(int rebuildCount) {
        return new IngestConfig(
                new ChunkSizing.Fixed(4 << 20),
                16 << 10,
                rebuildCount * (7L << 20),
                1,
                2,
                30_000,
                50,
                2_000);
    }
}
