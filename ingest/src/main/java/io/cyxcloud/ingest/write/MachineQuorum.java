package io.cyxcloud.ingest.write;

import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.ingest.api.ChunkDirectory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The second condition for acknowledging a chunk. The fastest disks are often those on the writer's
 * own machine, so a bare write quorum may not survive the loss of that machine. The writer then
 * also waits for further shards, but not for disks that have failed, are stalled or silent, or are
 * unresponsive in the cluster map. Call it with the monitor of the {@link ChunkPush}.
 */
final class MachineQuorum {
    private MachineQuorum() {}

    /**
     * Returns whether the stored shards do not survive the loss of any one machine, but will with
     * those that are still expected.
     *
     * @param pushes by shard index; null for a shard without a disk
     */
    static boolean isPending(
            @Nullable ShardPush[] pushes, RedundancyScheme scheme, ChunkDirectory directory) {
        if (!hasNamedMachine(pushes)) {
            return false;
        }
        List<DiskInfo> stored = new ArrayList<>(pushes.length);
        List<DiskInfo> expected = new ArrayList<>();
        for (ShardPush push : pushes) {
            if (push != null && push.stored) {
                stored.add(push.disk);
            } else if (push != null && !isDown(push, directory)) {
                expected.add(push.disk);
            }
        }
        return isPending(stored, expected, scheme);
    }

    static boolean isPending(
            List<DiskInfo> stored, List<DiskInfo> expected, RedundancyScheme scheme) {
        List<DiskInfo> all = new ArrayList<>(stored);
        all.addAll(expected);
        return !survivesMachineLoss(stored, scheme) && survivesMachineLoss(all, scheme);
    }

    private static boolean hasNamedMachine(@Nullable ShardPush[] pushes) {
        for (ShardPush push : pushes) {
            if (push != null && !push.disk.location().machine().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private static boolean isDown(ShardPush push, ChunkDirectory directory) {
        return push.backlog.isStalled()
                || push.backlog.isSilent()
                || directory
                        .disk(push.disk.id())
                        .filter(disk -> disk.health().isResponsive())
                        .isEmpty();
    }

    private static boolean survivesMachineLoss(List<DiskInfo> disks, RedundancyScheme scheme) {
        int fullest = 0;
        for (DiskInfo disk : disks) {
            fullest = Math.max(fullest, FailureDomain.MACHINE.countWith(disk, disks));
        }
        return scheme.lossesSurvivedByAny(disks.size()) >= fullest;
    }
}
