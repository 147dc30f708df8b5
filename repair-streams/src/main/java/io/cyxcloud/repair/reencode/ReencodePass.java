package io.cyxcloud.repair.reencode;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.placement.api.query.MetadataResponse.ChunkCountsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.CodedStreamsResponse;
import io.cyxcloud.placement.selection.core.StoredSchemes;
import io.cyxcloud.repair.core.pace.BackgroundThrottle;
import io.cyxcloud.repair.core.reencode.ReencodeLimits;
import io.cyxcloud.repair.core.reencode.ReencodeSchedule.Outcome;
import io.cyxcloud.repair.core.reencode.ReencodeSpace;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass over the streams in outdated schemes, the least redundant scheme first. It re-encodes
 * one stream at a time. System files are left to the checkpoint leader, because their scheme is
 * part of their id. Not thread-safe.
 */
final class ReencodePass {
    private static final Logger LOG = LoggerFactory.getLogger(ReencodePass.class);

    /**
     * The sources that all passes share. All are thread-safe.
     *
     * @param heartbeats the latest heartbeat of each disk
     */
    record Sources(
            ReencodeLimits limits,
            Metadata metadata,
            StreamReencoder streams,
            Supplier<ClusterMap> map,
            Supplier<BackgroundThrottle> throttle,
            Map<DiskId, Heartbeat> heartbeats) {}

    private final Sources sources;
    private final Metadata metadata;
    private long resumeNanos = System.nanoTime();
    private long streamCount;
    private @Nullable DiskId tightDisk;

    ReencodePass(Sources sources) {
        this.sources = sources;
        this.metadata = sources.metadata();
    }

    /**
     * Runs the pass until it is done or interrupted.
     *
     * @throws RuntimeException if the metadata, the log or too many disks are unavailable
     */
    Outcome run() throws InterruptedException, InterruptedIOException {
        List<ChunkCount> counts = new ArrayList<>();
        boolean isRecounting = false;
        for (int partition = 0; partition < metadata.chunkPartitions(); partition++) {
            ChunkCountsResponse counted = metadata.chunkCounts(partition);
            counts.addAll(counted.counts());
            isRecounting |= counted.recounting();
        }
        ClusterMap map = sources.map().get();
        List<StoredSchemes.Entry> outdated = StoredSchemes.of(map, counts).outdated();
        for (StoredSchemes.Entry entry : outdated) {
            StorageClass target = StoredSchemes.target(map, entry.coding());
            long countBefore = streamCount;
            for (int partition = 0; partition < metadata.chunkPartitions(); partition++) {
                reencodeAll(partition, entry.coding(), target);
            }
            if (streamCount > countBefore) {
                LOG.info(
                        "re-encoded {} streams from {} to {}",
                        streamCount - countBefore,
                        entry.coding().scheme().family().label(),
                        target.scheme().family().label());
            }
        }
        if (tightDisk != null) {
            LOG.warn("re-encoding is waiting for free space on {}", tightDisk);
        }
        if (outdated.isEmpty() && !isRecounting) {
            return Outcome.NOTHING_LEFT;
        }
        return streamCount > 0 ? Outcome.PROGRESS : Outcome.BLOCKED;
    }

    private void reencodeAll(int partition, ChunkCoding coding, StorageClass target)
            throws InterruptedException, InterruptedIOException {
        var admission = new Admission(target);
        Bytes cursor = Bytes.EMPTY;
        do {
            long startNanos = System.nanoTime();
            CodedStreamsResponse page = metadata.streamsCodedAs(partition, coding, cursor);
            TimeUnit.NANOSECONDS.sleep(System.nanoTime() - startNanos); // The fold needs time too.
            for (StreamId stream : page.streams()) {
                if (!admission.hasSpace(0)) {
                    return;
                }
                if (!SystemBucket.owns(stream)) {
                    reencode(stream, target, admission);
                }
            }
            cursor = page.next();
        } while (cursor.size() > 0);
    }

    private void reencode(StreamId stream, StorageClass target, Admission admission)
            throws InterruptedException, InterruptedIOException {
        try {
            streamCount += sources.streams().reencode(stream, target, admission) ? 1 : 0;
        } catch (IngestException | IllegalArgumentException e) {
            // The latter means that a chunk is too large for the scheme, or no generation is left.
            if (e instanceof IngestException failure
                    && failure.kind() != IngestException.Kind.UNREADABLE
                    && failure.kind() != IngestException.Kind.CORRUPT) {
                throw e; // The other streams would fail too.
            }
            LOG.warn("cannot re-encode stream {}; retrying later: {}", stream, e.getMessage());
        }
    }

    private final class Admission implements StreamReencoder.Admission {
        private final StorageClass target;

        Admission(StorageClass target) {
            this.target = target;
        }

        @Override
        public boolean hasSpace(long dataBytes) {
            Optional<DiskId> tight =
                    ReencodeSpace.tightDisk(
                            sources.map().get(), sources.heartbeats(), target, dataBytes);
            tight.ifPresent(disk -> tightDisk = disk);
            return tight.isEmpty();
        }

        @Override
        public void awaitBudget(int dataBytes) throws InterruptedException {
            TimeUnit.NANOSECONDS.sleep(resumeNanos - System.nanoTime());
            BackgroundThrottle throttle = sources.throttle().get();
            double fraction =
                    throttle.ofRunning().values().stream().reduce(throttle.ofCluster(), Math::min);
            long allottedMs = sources.limits().allottedMs(dataBytes, fraction);
            resumeNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(allottedMs);
        }
    }
}
