package io.cyxcloud.backup.files;

import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.protocol.ShardPage;
import io.cyxcloud.shardstore.protocol.ShardRange;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Running or stopped disks, whose shards can be listed and read. Thread-safe. */
interface ShardInventory {
    /** About 200 KB of heap for each disk. */
    int PAGE_SHARDS_MAX = 1_024;

    /** Returns the disks that may hold shards, whether or not they respond. */
    List<DiskInfo> disks();

    /** Returns the ids in the cluster map whose shards are all on the given ones of these disks. */
    default Set<DiskId> memberIds(List<DiskInfo> disks) {
        return disks.stream().map(DiskInfo::id).collect(Collectors.toSet());
    }

    /** Lists the first page of a disk's shards in a range. */
    CompletableFuture<ShardPage> list(DiskInfo disk, ShardRange range);

    ShardTransport transport();

    /** See {@link DiskBackup#withLaterBackup}. */
    default List<Path> withLaterBackup(LogId log) {
        return List.of();
    }

    /** Returns the running disks of a cluster map, except those on which no shard depends. */
    static ShardInventory of(ShardClient client, Supplier<ClusterMap> map) {
        return new ShardInventory() {
            @Override
            public List<DiskInfo> disks() {
                return map.get().disks().stream()
                        .filter(disk -> disk.health() != DiskHealth.OFFLINE)
                        .toList();
            }

            @Override
            public CompletableFuture<ShardPage> list(DiskInfo disk, ShardRange range) {
                return client.list(disk.id(), disk.endpoint(), range, PAGE_SHARDS_MAX);
            }

            @Override
            public ShardTransport transport() {
                return ShardTransport.of(client);
            }
        };
    }
}
