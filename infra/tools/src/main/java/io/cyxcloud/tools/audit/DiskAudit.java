package io.cyxcloud.tools.audit;

import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.runtime.wiring.MetadataShardSource;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.reconcile.MetadataInventory;
import io.cyxcloud.shardstore.reconcile.core.PairedInventories;
import io.cyxcloud.shardstore.reconcile.core.ShardPair;
import io.cyxcloud.tools.audit.core.Finding;

/**
 * Compares a disk's entire inventory with its metadata, whether or not objects reference the
 * shards. Blocking. Holds one page of each side in memory.
 */
final class DiskAudit {
    private final Metadata metadata;
    private final DiskShards disks;
    private final AuditCounts counts;

    DiskAudit(Metadata metadata, DiskShards disks, AuditCounts counts) {
        this.metadata = metadata;
        this.disks = disks;
        this.counts = counts;
    }

    /** Returns the shards that metadata records for a disk. */
    static MetadataInventory known(Metadata metadata, DiskId disk) {
        return new MetadataInventory(new MetadataShardSource(() -> metadata, disk));
    }

    void check(DiskId disk, Findings findings) {
        try {
            PairedInventories pairs =
                    new PairedInventories(
                            disks.list(disk, ShardRange.all()), known(metadata, disk).all());
            while (pairs.hasNext() && !findings.shouldStop()) {
                ShardPair pair = pairs.next();
                counts.inventoried.increment();
                pair.difference()
                        .map(difference -> Differences.finding(null, disk, difference))
                        .ifPresent(findings::add);
            }
        } catch (DiskShards.UnresponsiveDiskException e) {
            findings.add(Finding.ofDisk(disk, String.valueOf(e.getMessage())));
        }
    }
}
