package io.cyxcloud.backup.files;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.Plural;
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
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Merges the disks' listings of a range into system streams, in the order of their ids. It holds
 * one page for each disk. The checks cover the streams that it has returned. Blocking and not
 * thread-safe.
 */
final class RangeListing {
    static final int BATCH_STREAMS_MAX = 1_024;

    private final ShardInventory inventory;
    private final ShardRange range;
    private final Set<StreamId> omitted;
    private final int diskCount;
    private final Map<DiskId, String> unreachable = new TreeMap<>();
    private final PriorityQueue<Page> pages =
            new PriorityQueue<>(Comparator.comparing(Page::first, ShardRange.ORDER));

    /** The fewest disks that can hold a whole file, including files in earlier schemes. */
    private int holdersMin;

    private record Page(DiskInfo disk, Deque<ShardPage.Entry> rest, boolean more) {
        ShardId first() {
            return rest.element().id();
        }
    }

    /** Lists the first page of all the given disks concurrently. */
    RangeListing(
            ShardInventory inventory, List<DiskInfo> disks, ShardRange range, Set<StreamId> omitted)
            throws IOException {
        this.inventory = inventory;
        this.range = range;
        this.omitted = omitted;
        this.diskCount = disks.size();
        this.holdersMin = writeQuorum(disks);
        var responses = disks.stream().map(disk -> inventory.list(disk, range)).toList();
        for (int i = 0; i < diskCount; i++) {
            await(disks.get(i), responses.get(i));
        }
    }

    /** Returns the next streams, and none only at the end. */
    List<StreamShards> nextBatch() throws IOException {
        return next(BATCH_STREAMS_MAX);
    }

    /** Returns all remaining streams. Use it only for the writes of one name. */
    List<StreamShards> rest() throws IOException {
        return next(Integer.MAX_VALUE);
    }

    private List<StreamShards> next(int countMax) throws IOException {
        Map<StreamId, StreamShards> streams = new LinkedHashMap<>();
        while (!pages.isEmpty()
                && (streams.size() < countMax
                        || streams.containsKey(pages.element().first().chunk().stream()))) {
            Page page = pages.remove();
            ShardPage.Entry entry = page.rest().remove();
            add(streams, page.disk(), entry);
            if (!page.rest().isEmpty()) {
                pages.add(page);
            } else if (page.more()) {
                await(page.disk(), inventory.list(page.disk(), range.resumeAfter(entry.id())));
            }
        }
        return List.copyOf(streams.values());
    }

    private void await(DiskInfo disk, CompletableFuture<ShardPage> response) throws IOException {
        try {
            ShardPage page = response.get();
            if (!page.shards().isEmpty()) {
                pages.add(new Page(disk, new ArrayDeque<>(page.shards()), page.more()));
            }
        } catch (ExecutionException e) {
            unreachable.put(
                    disk.id(),
                    String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while listing shards");
        }
    }

    /** Returns the number of disks whose listing has failed. */
    int unreachableCount() {
        return unreachable.size();
    }

    boolean hasResponded(DiskInfo disk) {
        return !unreachable.containsKey(disk.id());
    }

    /** Returns the lowest write quorum of a file that is written to these disks now. */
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

    private void add(Map<StreamId, StreamShards> streams, DiskInfo disk, ShardPage.Entry entry) {
        ShardId shard = entry.id();
        StreamId stream = shard.chunk().stream();
        StorageClass storageClass = FileStreamIds.storageClass(stream).orElse(null);
        if (storageClass != null
                && !omitted.contains(stream)
                && shard.chunk().index() == 0
                && shard.index() < storageClass.scheme().totalShards()) {
            holdersMin = Math.min(holdersMin, storageClass.scheme().writeQuorum());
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
        if (unreachable.size() >= holdersMin) {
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
        if (count == diskCount || (count >= holdersMin && 2 * count >= diskCount)) {
            throw outage();
        }
    }

    /** Returns the error for a result that depends on the unreachable disks. */
    IOException outage() {
        Map.Entry<DiskId, String> first = unreachable.entrySet().iterator().next();
        return new IOException(
                "cannot read the log's backup: %d of %s not respond (%s: %s)"
                        .formatted(
                                unreachable.size(),
                                Plural.of(diskCount, "disk does", "disks do"),
                                first.getKey(),
                                first.getValue()));
    }
}
