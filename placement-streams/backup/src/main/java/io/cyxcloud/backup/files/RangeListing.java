package io.cyxcloud.backup.files;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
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
 * The system streams that the nodes hold in a range of ids.
 *
 * @param nodeCount the number of nodes that were asked
 * @param unreachable the nodes whose listing failed, each with the reason
 * @param writeQuorum the lowest write quorum of a file that is written to these nodes now
 */
record RangeListing(
        List<StreamShards> streams,
        int nodeCount,
        Map<NodeId, String> unreachable,
        int writeQuorum) {
    /** About 250 MB of heap, or 350,000 files. */
    private static final int SHARDS_MAX = 5_000_000;

    private record Page(NodeInfo node, CompletableFuture<ShardPage> response) {}

    /** Lists a range on all the given nodes concurrently. */
    static RangeListing of(ShardInventory inventory, List<NodeInfo> nodes, ShardRange range)
            throws IOException {
        return of(inventory, nodes, range, Set.of());
    }

    /** Lists a range without some streams, which need no memory and do not count as shards. */
    static RangeListing of(
            ShardInventory inventory, List<NodeInfo> nodes, ShardRange range, Set<StreamId> omitted)
            throws IOException {
        Map<StreamId, StreamShards> streams = new HashMap<>();
        Map<NodeId, String> unreachable = new TreeMap<>();
        ArrayDeque<Page> pages = new ArrayDeque<>();
        nodes.forEach(node -> pages.add(new Page(node, inventory.list(node, range))));
        long shardCount = 0;
        while (!pages.isEmpty()) {
            Page next = pages.remove();
            NodeInfo node = next.node();
            ShardPage page;
            try {
                page = next.response().get();
            } catch (ExecutionException e) {
                unreachable.put(
                        node.id(),
                        String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
                continue;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while listing shards");
            }
            for (ShardPage.Entry entry : page.shards()) {
                if (!omitted.contains(entry.id().chunk().stream())) {
                    add(streams, node, entry);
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
                pages.add(new Page(node, inventory.list(node, rest)));
            }
        }
        return new RangeListing(
                List.copyOf(streams.values()), nodes.size(), unreachable, writeQuorum(nodes));
    }

    private static int writeQuorum(List<NodeInfo> nodes) {
        ClusterMap map =
                new ClusterMap(
                        0, nodes.stream().sorted(Comparator.comparing(NodeInfo::id)).toList());
        // A recovery without a log knows only the number of nodes. It assumes three equal hosts.
        int quorum =
                StandardClass.members(map).isEmpty()
                        ? Math.max(1, Math.ceilDiv(2 * nodes.size(), 3))
                        : StandardClass.of(map).scheme().writeQuorum();
        return Math.min(quorum, StorageClass.COMPACT.scheme().writeQuorum());
    }

    /** Returns the fewest nodes that can hold a whole file, including files in earlier schemes. */
    private int holdersMin() {
        return streams.stream()
                .mapToInt(stream -> stream.storageClass().scheme().writeQuorum())
                .reduce(writeQuorum, Math::min);
    }

    private static void add(
            Map<StreamId, StreamShards> streams, NodeInfo node, ShardPage.Entry entry) {
        ShardId shard = entry.id();
        StreamId stream = shard.chunk().stream();
        StorageClass storageClass = FileStreamIds.storageClass(stream).orElse(null);
        if (storageClass != null
                && shard.chunk().index() == 0
                && shard.index() < storageClass.scheme().totalShards()) {
            streams.computeIfAbsent(
                            stream, _ -> new StreamShards(stream, storageClass, new ArrayList<>()))
                    .shards()
                    .add(new StreamShards.Copy(shard.index(), node, entry.stat().sizeBytes()));
        }
    }

    /**
     * Checks that every file has a shard on a node that responded, which is certain with fewer
     * unreachable nodes than a write quorum.
     */
    void requireCoverage() throws IOException {
        requireLikelyCoverage();
        if (unreachable.size() >= holdersMin()) {
            throw outage();
        }
    }

    /**
     * Like {@link #requireCoverage}, but also accepts that only a majority responds, as in a large
     * cluster without one datacenter. The listing then lacks a file if all its nodes are down.
     */
    void requireLikelyCoverage() throws IOException {
        if (nodeCount == 0) {
            throw new IOException("cannot read the log's backup: no disk is known yet");
        }
        int count = unreachable.size();
        if (count == nodeCount || (count >= holdersMin() && 2 * count >= nodeCount)) {
            throw outage();
        }
    }

    /** Returns the error for a result that depends on the unreachable nodes. */
    IOException outage() {
        Map.Entry<NodeId, String> first = unreachable.entrySet().iterator().next();
        return new IOException(
                "cannot read the log's backup: %d of %d disks do not respond (%s: %s)"
                        .formatted(
                                unreachable.size(), nodeCount, first.getKey(), first.getValue()));
    }
}
