package io.cyxcloud.repair.reencode;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.thread.ParallelKeys;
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
import java.io.IOException;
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
 * several streams at a time, within one rate. System files are left to the checkpoint leader,
 * because their scheme is part of their id. Its monitor guards the mutable fields.
 */
final class ReencodePass {
    private static final Logger LOG = LoggerFactory.getLogger(ReencodePass.class);

    /**
     * The sources of a pass. All are thread-safe.
     *
     * @param heartbeats the latest heartbeat of each disk
     */
    record Sources(
            ReencodeLimits limits,
            int streamsInFlightMax,
            Metadata metadata,
            Streams streams,
            Supplier<ClusterMap> map,
            Supplier<BackgroundThrottle> throttle,
            Map<DiskId, Heartbeat> heartbeats) {}

    /** See {@link StreamReencoder#reencode}. */
    interface Streams {
        boolean reencode(StreamId stream, StorageClass target, StreamReencoder.Admission admission)
                throws InterruptedException, InterruptedIOException;
    }

    private final Sources sources;
    private final Metadata metadata;
    private long resumeNanos = System.nanoTime();
    private long streamCount;

    /** The size of the streams in flight, which the heartbeats do not show yet. */
    private long reservedBytes;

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
    Outcome run() throws InterruptedException, IOException {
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
            throws InterruptedException, IOException {
        Bytes cursor = Bytes.EMPTY;
        do {
            long startNanos = System.nanoTime();
            CodedStreamsResponse page = metadata.streamsCodedAs(partition, coding, cursor);
            TimeUnit.NANOSECONDS.sleep(System.nanoTime() - startNanos); // The fold needs time too.
            ParallelKeys.drain(
                    page.streams(),
                    sources.streamsInFlightMax(),
                    stream -> reencode(stream, target));
            cursor = page.next();
        } while (cursor.size() > 0 && reserve(target, 0));
    }

    private void reencode(StreamId stream, StorageClass target) throws InterruptedIOException {
        var admission = new Admission(target);
        boolean isStored = false;
        try {
            isStored =
                    !SystemBucket.owns(stream)
                            && reserve(target, 0)
                            && sources.streams().reencode(stream, target, admission);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while re-encoding");
        } catch (IngestException | IllegalArgumentException e) {
            // The latter means that a chunk is too large for the scheme, or no generation is left.
            if (e instanceof IngestException failure
                    && failure.kind() != IngestException.Kind.UNREADABLE
                    && failure.kind() != IngestException.Kind.CORRUPT) {
                throw e; // The other streams would fail too.
            }
            LOG.warn("cannot re-encode stream {}; retrying later: {}", stream, e.getMessage());
        } finally {
            synchronized (this) {
                reservedBytes -= admission.heldBytes;
                streamCount += isStored ? 1 : 0;
            }
        }
    }

    private synchronized boolean reserve(StorageClass target, long dataBytes) {
        Optional<DiskId> tight =
                ReencodeSpace.tightDisk(
                        sources.map().get(),
                        sources.heartbeats(),
                        target,
                        reservedBytes + dataBytes);
        tight.ifPresentOrElse(disk -> tightDisk = disk, () -> reservedBytes += dataBytes);
        return tight.isEmpty();
    }

    /** Allots a chunk its time after those of all streams, and returns the wait for it. */
    synchronized long waitNanos(int dataBytes, long nowNanos) {
        BackgroundThrottle throttle = sources.throttle().get();
        double fraction =
                throttle.ofRunning().values().stream().reduce(throttle.ofCluster(), Math::min);
        long allottedMs = sources.limits().allottedMs(dataBytes, fraction);
        long waitNanos = Math.max(0, resumeNanos - nowNanos);
        resumeNanos = nowNanos + waitNanos + TimeUnit.MILLISECONDS.toNanos(allottedMs);
        return waitNanos;
    }

    private final class Admission implements StreamReencoder.Admission {
        private final StorageClass target;
        private long heldBytes;

        Admission(StorageClass target) {
            this.target = target;
        }

        @Override
        public boolean reserveSpace(long dataBytes) {
            boolean fits = reserve(target, dataBytes);
            heldBytes += fits ? dataBytes : 0;
            return fits;
        }

        @Override
        public void awaitBudget(int dataBytes) throws InterruptedException {
            TimeUnit.NANOSECONDS.sleep(waitNanos(dataBytes, System.nanoTime()));
        }
    }
}
