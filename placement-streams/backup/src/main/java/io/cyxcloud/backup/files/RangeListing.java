package io.cyxcloud.backup.files;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.selection.core.StandardClass;
import io.cyxcloud.shardstore.protocol.ShardPage;
import io.cyxcloud.shardstore.protocol.ShardRange;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * The system streams that the disks hold in a range of ids.
 *
 * @param diskCount the number of disks that were asked
 * @param unreachable the disks whose listing failed, each with the reason
 * @param writeQuorum the lowest write quorum of a file that is written to these disks now
 */
record RangeListing(
        List<StreamShards> streams,
        int diskCount,
        Map<DiskId, String> unreachable,
        int writeQuorum) {
    /** About 250 MB of heap, or 350,000 files. */
    private static final int SHARDS_MAX = 5_000_000;

    private record Page(DiskInfo disk, CompletableFuture<ShardPage> response) {}

    /** Lists a range on all the given disks concurrently. */
    static RangeListing of(ShardInventory inventory, List<DiskInfo> disks, ShardRange range)
            throws IOException {
        return of(inventory, disks, range, Set.of());
    }

    /** Lists a range without some streams, which need no memory and do not count as shards. */
    static RangeListing of(
            ShardInventory inventory, List<DiskInfo> disks, ShardRange range, Set<StreamId> omitted)
            throws IOException {
        Map<StreamId, StreamShards> streams = new HashMap<>();
        Map<DiskId, String> unreachable = new TreeMap<>();
        ArrayDeque<Page> pages = new ArrayDeque<>();
        disks.forEach(disk -> pages.add(new Page(disk, inventory.list(disk, range))));
        long shardCount = 0;
        while (!pages.isEmpty()) {
            Page next = pages.remove();
            DiskInfo disk = next.disk();
            ShardPage page;
            try {
                page = next.response().get();
            } catch (ExecutionException e) {
                unreachable.put(
                        disk.id(),
                        String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
                continue;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while listing shards");
            }
            for (ShardPage.Entry entry : page.shards()) {
                if (!omitted.contains(entry.id().chunk().stream())) {
                    add(streams, disk, entry);
                    shardCount++;
                }
            }
            if (shardCount > SHARDS_MAX) {
                throw new IOException(
                        "the backup has more than %,d shards: reduce log.archiveRetention"
                                .formatted(SHARDS_MAX));
            }
            if (page.more()) {
                ShardRange rest = range.resumeAfter(page.shards().getLast().id());
                pages.add(new Page(disk, inventory.list(disk, rest)));
            }
        }
        return new RangeListing(
                List.copyOf(streams.values()), disks.size(), unreachable, writeQuorum(disks));
    }

    private static int writeQuorum(List<DiskInfo> disks) {
        ClusterMap map =
                new ClusterMap(
                        0, disks.stream().sorted(Comparator.comparing(DiskInfo::id)).toList());
        // A recovery without a log knows only the number of disks. It assumes three equal machines.
        int quorum =
                StandardClass.members(map).isEmpty()
                        ? Math.max(1, Math.ceilDiv(2 * disks.size(), 3))
                        : StandardClass.of(map).scheme().writeQuorum();
        return Math.min(quorum, StorageClass.COMPACT.scheme().writeQuorum());
    }

    /** Returns the fewest disks that can hold a whole file, including files in earlier schemes. */
    private int holdersMin() {
        return streams.stream()
                .mapToInt(stream -> stream.storageClass().scheme().writeQuorum())
                .reduce(writeQuorum, Math::min);
    }

    private static void add(
            Map<StreamId, StreamShards> streams, DiskInfo disk, ShardPage.Entry entry) {
        ShardId shard = entry.id();
        StreamId stream = shard.chunk().stream();
        StorageClass storageClass = FileStreamIds.storageClass(stream).orElse(null);
        if (storageClass != null
                && shard.chunk().index() == 0
                && shard.index() < storageClass.scheme().totalShards()) {
            streams.computeIfAbsent(
                            stream, _ -> new StreamShards(stream, storageClass, new ArrayList<>()))
                    .shards()
                    .add(new StreamShards.Copy(shard.index(), disk, entry.stat().sizeBytes()));
        }
    }

    /**
     * Checks that every file has a shard on a disk that responded, which is certain with fewer
     * unreachable disks than a write quorum.
     */
    void requireCoverage() throws IOException {
        requireLikelyCoverage();
        if (unreachable.size() >= holdersMin()) {
            throw outage();
        }
    }

    /**
     * Like {@link #requireCoverage}, but also accepts that only a majority responds, as in a large
     * cluster without one datacenter. The listing then lacks a file if all its disks are down.
     */
    void requireLikelyCoverage() throws IOException {
        if (diskCount == 0) {
            throw new IOException("cannot read the log's backup: no disk is known yet");
        }
        int count = unreachable.size();
        if (count == diskCount || (count >= holdersMin() && 2 * count >= diskCount)) {
            throw outage();
        }
    }

    /** Returns the error for a result that depends on the unreachable disks. */
    IOException outage() {
        Map.Entry<DiskId, String> first = unreachable.entrySet().iterator().next();
        return new IOException(
                "cannot read the log's backup: %d of %d disks do not respond (%s: %s)"
                        .formatted(
                                unreachable.size(), diskCount, first.getKey(), first.getValue()));
    }
}
