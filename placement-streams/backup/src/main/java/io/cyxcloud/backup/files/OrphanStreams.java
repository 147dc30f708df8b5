package io.cyxcloud.backup.files;

import io.cyxcloud.events.chunk.PlacementEvent.StreamAbandoned;
import io.cyxcloud.events.memory.BoundedMaps;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.protocol.ShardRange;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes system streams that belong to no file. Thread-safe.
 *
 * <p>A stream with a readable label is deleted if the caller declares its name obsolete. A fragment
 * has too few shards to reveal its name, or a destroyed key. It is deleted once it has stayed a
 * fragment for longer than a writer's lease while all disks responded, and only in a directory that
 * this log uses.
 */
final class OrphanStreams {
    private static final Logger LOG = LoggerFactory.getLogger(OrphanStreams.class);
    private static final int DIRECTORIES_MAX = 1_024;
    private static final Duration RELEASE_POLL = Duration.ofMillis(100);
    private static final int RELEASE_POLLS_MAX = 300;

    /** Later searches find the others. */
    private static final int FRAGMENTS_MAX = 32_768;

    private final DiskFiles files;
    private final Metadata metadata;
    private final ShardClient client;
    private final DataPathLog log;
    private final InstantSource clock;

    /** The directories in which files were deleted, which may have no committed file left. */
    private final Map<Long, Boolean> emptied =
            Collections.synchronizedMap(BoundedMaps.lru(DIRECTORIES_MAX));

    private Map<StreamId, Long> fragmentSinceMs = Map.of(); // guarded by this

    OrphanStreams(
            DiskFiles files,
            Metadata metadata,
            ShardClient client,
            DataPathLog log,
            InstantSource clock) {
        this.files = files;
        this.metadata = metadata;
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
     * @param obsolete must reject the name of a file that exists at the time of the call
     * @param committedStreams returns the streams of the files with the prefix; called before the
     *     disks are listed, and again afterwards if they have fragments
     */
    synchronized List<String> remove(
            String prefix, Predicate<String> obsolete, Supplier<Set<StreamId>> committedStreams)
            throws IOException {
        ShardRange range = FileStreamIds.ofPrefix(prefix);
        RangeListing all = files.listing(range, committedStreams.get());
        Set<String> names = new TreeSet<>();
        List<StreamShards> fragments = new ArrayList<>();
        for (var batch = all.nextBatch(); !batch.isEmpty(); batch = all.nextBatch()) {
            DiskFiles.Writes writes = files.writes(batch);
            List<StreamShards> orphans = new ArrayList<>();
            for (DiskFiles.Write write : writes.complete()) {
                if (write.name().startsWith(prefix) && obsolete.test(write.name())) {
                    orphans.add(write.shards());
                    onDeleted(write.name());
                    names.add(write.name());
                }
            }
            delete(orphans);
            if (fragments.size() < FRAGMENTS_MAX) {
                fragments.addAll(writes.unreadable());
            }
        }
        if (all.unreachableCount() == 0) {
            Set<StreamId> committed = fragments.isEmpty() ? Set.of() : committedStreams.get();
            fragments.removeIf(one -> committed.contains(one.stream()));
            delete(expiredFragments(range, fragments, committed));
        }
        return List.copyOf(names);
    }

    private List<StreamShards> expiredFragments(
            ShardRange range, List<StreamShards> fragments, Set<StreamId> committed) {
        List<StreamShards> expired = new ArrayList<>();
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
                expired.add(fragment);
            }
        }
        fragmentSinceMs = seen;
        return expired;
    }

    /**
     * The event releases the stream's rows, so that repair ignores it and disks that are down
     * delete their shards later. The direct deletions cover shards that the metadata never saw.
     * They are needed for released streams too: a purge counts on the shards being gone when this
     * returns.
     */
    void delete(List<StreamShards> streams) throws IOException {
        try {
            for (StreamShards stream : streams) {
                var _ = log.append(new StreamAbandoned(stream.stream(), clock.millis())).get();
            }
            awaitRelease(streams);
            for (StreamShards stream : streams) {
                ChunkId chunk = new ChunkId(stream.stream(), 0);
                CompletableFuture.allOf(
                                stream.shards().stream()
                                        .map(copy ->
                                                client.delete(
                                                        copy.disk().id(),
                                                        copy.disk().endpoint(),
                                                        new ShardId(chunk, copy.index())))
                                        .toArray(CompletableFuture<?>[]::new))
                        .get();
            }
        } catch (ExecutionException e) {
            throw new IOException("cannot delete orphaned streams: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while deleting orphaned streams");
        }
    }

    /** A chunk whose shards are deleted before its release would be reported as lost. */
    private void awaitRelease(List<StreamShards> streams) throws InterruptedException {
        int pollCount = 0;
        for (StreamShards stream : streams) {
            while (pollCount < RELEASE_POLLS_MAX
                    && !metadata.chunks(stream.stream(), 0, 1).isEmpty()) {
                pollCount++;
                Thread.sleep(RELEASE_POLL);
            }
        }
        if (pollCount == RELEASE_POLLS_MAX) {
            LOG.warn("Deleting obsolete backup files that the metadata has not released yet");
        }
    }
}
