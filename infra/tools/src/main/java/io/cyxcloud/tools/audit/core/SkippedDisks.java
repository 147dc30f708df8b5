package io.cyxcloud.tools.audit.core;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The disks that an audit skipped because their shards did not count at the time. Thread-safe. */
public final class SkippedDisks {
    private final Set<DiskId> disks = ConcurrentHashMap.newKeySet();

    public void add(DiskId disk) {
        disks.add(disk);
    }

    /**
     * Returns a finding for each skipped disk that leaves a gap in the audit. Skipping is harmless
     * for referenced shards while the disk's shards still do not count, but its inventory is always
     * unchecked.
     *
     * @param now the cluster map at the end of the audit
     * @param inventories whether the audit included disk inventories
     */
    public List<Finding> findings(ClusterMap now, boolean inventories) {
        return disks.stream()
                .sorted()
                .filter(disk ->
                        needsFinding(now.disk(disk).map(info -> info.health()), inventories))
                .map(disk -> Finding.ofDisk(disk, "skipped because it was marked as failed"))
                .toList();
    }

    private static boolean needsFinding(Optional<DiskHealth> health, boolean inventories) {
        boolean counts = health.filter(DiskHealth::shardsAvailable).isPresent();
        boolean offline = health.filter(DiskHealth.OFFLINE::equals).isPresent();
        return counts || (inventories && !offline);
    }
}
