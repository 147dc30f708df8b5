package io.cyxcloud.ingest.write;

import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.SpreadLimits;
import io.cyxcloud.ingest.api.ChunkTarget;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Chooses the disks to which the shards of one chunk are redirected. Not thread-safe. */
final class AlternateDisks {
    private final List<DiskInfo> remaining;
    private final SpreadLimits limits;

    AlternateDisks(ChunkTarget target) {
        this.remaining = new ArrayList<>(target.alternates());
        this.limits = target.limits();
    }

    /**
     * Removes and returns the next disk that accepts shards, or null if there is none. Prefers one
     * whose rack and datacenter are below their limits. Exceeding those is no worse than dropping
     * the shard, and rebalancing moves it later. A machine's limit is never exceeded, so that a
     * write quorum is never on too few machines.
     *
     * @param pushes the chunk's other shards, by index; null for a shard without a disk
     */
    @Nullable DiskInfo take(@Nullable ShardPush[] pushes, WriterDependencies parts) {
        remaining.removeIf(
                disk -> !disk.health().acceptsShards() || parts.backlog(disk).isStalled());
        List<DiskInfo> others = new ArrayList<>(pushes.length);
        for (ShardPush push : pushes) {
            if (push != null) {
                others.add(push.disk);
            }
        }
        int fallback = -1;
        for (int i = 0; i < remaining.size(); i++) {
            DiskInfo disk = remaining.get(i);
            if (limits.admits(disk, others)) {
                return remaining.remove(i);
            }
            if (fallback < 0 && FailureDomain.MACHINE.countWith(disk, others) < limits.machine()) {
                fallback = i;
            }
        }
        return fallback < 0 ? null : remaining.remove(fallback);
    }
}
