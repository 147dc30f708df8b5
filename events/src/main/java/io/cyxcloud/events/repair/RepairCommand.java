package io.cyxcloud.events.repair;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import java.util.ArrayList;
import java.util.List;

/** Commands of {@code cyx.repair-commands}. */
public sealed interface RepairCommand {
    ShardId shard();

    /**
     * Instructs a repair agent to rebuild one or more shards of a chunk in a single pass over the
     * source shards.
     *
     * @param shard the first shard to rebuild
     * @param target disk that should store the first shard
     * @param attempt attempt number, starting at 1
     * @param additionalTargets the other shards to rebuild and their target disks
     * @param leaseEndMs time after which another attempt may be scheduled, by the decider's clock,
     *     Unix ms
     */
    record RepairScheduled(
            ShardId shard,
            DiskId target,
            String reason,
            int attempt,
            long atMs,
            List<ShardTarget> additionalTargets,
            long leaseEndMs)
            implements RepairCommand {
        public RepairScheduled {
            additionalTargets = List.copyOf(additionalTargets);
        }

        /**
         * Creates a command for shards of one chunk.
         *
         * @param targets the shards and their target disks; at least one
         */
        public static RepairScheduled of(
                ChunkId chunk,
                List<ShardTarget> targets,
                String reason,
                int attempt,
                long atMs,
                long leaseEndMs) {
            ShardTarget first = targets.getFirst();
            return new RepairScheduled(
                    new ShardId(chunk, first.index()),
                    first.disk(),
                    reason,
                    attempt,
                    atMs,
                    targets.subList(1, targets.size()),
                    leaseEndMs);
        }

        /** Returns all shards to rebuild, with their target disks. */
        public List<ShardTarget> targets() {
            List<ShardTarget> all = new ArrayList<>();
            all.add(new ShardTarget(shard.index(), target));
            all.addAll(additionalTargets);
            return all;
        }
    }
}
