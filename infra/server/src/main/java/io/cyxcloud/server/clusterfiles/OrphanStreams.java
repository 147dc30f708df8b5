package io.cyxcloud.server.clusterfiles;

import io.cyxcloud.events.chunk.PlacementEvent.StreamAbandoned;
import io.cyxcloud.events.memory.BoundedMaps;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.protocol.ShardRange;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Deletes system streams that belong to no file. Thread-safe.
 *
 * <p>A stream with a readable label is deleted if the caller declares its name obsolete. A fragment
 * has too few shards to reveal its name, or a destroyed key. It is deleted once it has stayed a
 * fragment for longer than a writer's lease while all nodes responded, and only in a directory that
 * this log uses.
 */
final class OrphanStreams {
    private static final int DIRECTORIES_MAX = 1_024;

    private final NodeFiles files;
    private final ShardClient client;
    private final DataPathLog log;
    private final InstantSource clock;

    /** The directories in which files were deleted, which may have no committed file left. */
    private final Map<Long, Boolean> emptied =
            Collections.synchronizedMap(BoundedMaps.lru(DIRECTORIES_MAX));

    private Map<StreamId, Long> fragmentSinceMs = Map.of(); // guarded by this

    OrphanStreams(NodeFiles files, ShardClient client, DataPathLog log, InstantSource clock) {
        this.files = files;
        this.client = client;
        this.log = log;
        this.clock = clock;
    }

    void onDeleted(String name) {
        emptied.put(FileStreamIds.directory(name), true);
    }

    /**
     * Deletes the orphans, and returns the names of those that had one.
     *
     * @param prefix a top-level directory with its slash, or empty for all files
     * @param committedStreams returns the streams of the files with the prefix; called before the
     *     nodes are listed, and again afterwards if they have other streams
     */
    synchronized List<String> remove(
            String prefix, Predicate<String> obsolete, Supplier<Set<StreamId>> committedStreams)
            throws IOException {
        ShardRange range = FileStreamIds.ofPrefix(prefix);
        RangeListing all = files.listing(range, committedStreams.get());
        Set<StreamId> committed = all.streams().isEmpty() ? Set.of() : committedStreams.get();
        List<StreamShards> unknown =
                all.streams().stream().filter(one -> !committed.contains(one.stream())).toList();
        NodeFiles.Writes writes =
                files.writes(
                        new RangeListing(
                                unknown, all.nodeCount(), all.unreachable(), all.writeQuorum()));
        Set<String> names = new TreeSet<>();
        for (NodeFiles.Write write : writes.complete()) {
            if (write.name().startsWith(prefix) && obsolete.test(write.name())) {
                delete(write.shards());
                onDeleted(write.name());
                names.add(write.name());
            }
        }
        if (all.unreachable().isEmpty()) {
            removeFragments(range, writes.unreadable(), committed);
        }
        return List.copyOf(names);
    }

    private void removeFragments(
            ShardRange range, List<StreamShards> fragments, Set<StreamId> committed)
            throws IOException {
        Set<Long> directories =
                committed.stream().map(FileStreamIds::directory).collect(Collectors.toSet());
        long nowMs = clock.millis();
        Map<StreamId, Long> seen = new HashMap<>(fragmentSinceMs);
        seen.keySet().removeIf(stream -> range.contains(new ShardId(new ChunkId(stream, 0), 0)));
        for (StreamShards fragment : fragments) {
            long directory = FileStreamIds.directory(fragment.stream());
            long sinceMs = fragmentSinceMs.getOrDefault(fragment.stream(), nowMs);
            seen.put(fragment.stream(), sinceMs);
            if (nowMs - sinceMs > FileStream.LEASE.toMillis()
                    && (directories.contains(directory) || emptied.containsKey(directory))) {
                delete(fragment);
            }
        }
        fragmentSinceMs = seen;
    }

    /**
     * The event releases the stream's rows, so that repair ignores it and nodes that are down
     * delete their shards later. The direct deletions cover shards that the metadata never saw.
     */
    private void delete(StreamShards stream) throws IOException {
        ChunkId chunk = new ChunkId(stream.stream(), 0);
        try {
            var _ = log.append(new StreamAbandoned(stream.stream(), clock.millis())).get();
            List<CompletableFuture<Void>> deletions = new ArrayList<>();
            for (StreamShards.Copy copy : stream.shards()) {
                NodeInfo node = copy.node();
                deletions.add(
                        client.delete(
                                node.id(), node.endpoint(), new ShardId(chunk, copy.index())));
            }
            for (CompletableFuture<Void> deletion : deletions) {
                deletion.get();
            }
        } catch (ExecutionException e) {
            throw new IOException(
                    "cannot delete orphaned stream %s: %s".formatted(stream.stream(), e.getCause()),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while deleting orphaned streams");
        }
    }
}
