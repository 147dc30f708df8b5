package io.cyxcloud.shardstore.engine.maintenance;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.api.EngineListener;
import io.cyxcloud.shardstore.engine.index.Recovery;
import io.cyxcloud.shardstore.engine.index.SegmentUsage;
import io.cyxcloud.shardstore.engine.index.ShardIndex;
import io.cyxcloud.shardstore.engine.log.IndexEntry;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.RecordHeader;
import io.cyxcloud.shardstore.engine.log.RecordKind;
import io.cyxcloud.shardstore.engine.log.RecordReader;
import io.cyxcloud.shardstore.engine.log.SegmentFiles;
import io.cyxcloud.shardstore.engine.log.SegmentScan;
import io.cyxcloud.shardstore.engine.write.CommitLog;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/**
 * Verifies the checksums and the hash of every live record once per period, in log order, so that
 * corruption is found while other shards can still repair it. The cursor is stored in the index and
 * survives restarts. Used by one thread; the statistics are thread-safe.
 */
public final class Scrubber {
    private static final int PERMILLE = 1000;

    private final SegmentFiles files;
    private final ShardIndex index;
    private final SegmentUsage usage;
    private final CommitLog log;
    private final EngineListener listener;
    private final AtomicLong corruptCount = new AtomicLong();
    private volatile LogPoint cursor;
    // Live bytes seen in the cursor's segment. Negative if the scan did not begin at the segment's
    // start.
    private long seenBytes = Long.MIN_VALUE;

    public Scrubber(
            SegmentFiles files, Recovery.Result recovered, CommitLog log, EngineListener listener) {
        this.files = files;
        this.index = recovered.index();
        this.usage = recovered.usage();
        this.log = log;
        this.listener = listener;
        this.cursor = recovered.scrubbed();
    }

    /** Returns the number of corrupt records found since startup. */
    public long corruptCount() {
        return corruptCount.get();
    }

    /** Returns the progress of the current pass, 0 to 1,000. */
    public int progressPermille() {
        LogPoint at = cursor;
        long total = Math.max(1, usage.sizeBytes());
        long before = usage.sizeBytesBefore(at.segment());
        return (int) Math.min(PERMILLE, (before + at.offset()) * PERMILLE / total);
    }

    /**
     * Verifies at least one record from the cursor, until {@code bytes} are verified or the log
     * ends. After the end of the log, the next call starts a new pass.
     *
     * @return the number of bytes verified
     */
    public long step(long bytes) throws IOException {
        LogPoint end = log.end();
        Map.Entry<Long, SegmentUsage.Sizes> segment = usage.all().ceilingEntry(cursor.segment());
        boolean passFinished = segment == null || cursor.compareTo(end) >= 0;
        if (passFinished) {
            move(LogPoint.START);
            return 0;
        }
        LogPoint from =
                segment.getKey() == cursor.segment() ? cursor : new LogPoint(segment.getKey(), 0);
        long sizeBytes =
                segment.getKey() == end.segment() ? end.offset() : segment.getValue().sizeBytes();
        if (from.offset() == 0) {
            seenBytes = 0;
        }
        ScrubStep scrubStep = new ScrubStep(bytes);
        LogPoint reached = scrubStep.scan.scan(from, sizeBytes, scrubStep::verify);
        if (scrubStep.budgetReached) {
            move(reached);
            return scrubStep.verified;
        }
        boolean sealed = segment.getKey() < end.segment();
        if (sealed && seenBytes >= 0 && seenBytes < usage.liveBytes(segment.getKey())) {
            // The scan skipped a live record with a damaged header.
            verifySegment(segment.getKey());
        }
        seenBytes = Long.MIN_VALUE;
        move(new LogPoint(segment.getKey() + 1, 0));
        return scrubStep.verified;
    }

    /**
     * Verifies every shard that the index locates in a segment, in log order. Scans the entire
     * index only if the segment's headers do not account for its live bytes.
     */
    public void verifySegment(long segment) {
        Map<LogPoint, Runnable> inLogOrder = new TreeMap<>();
        BiConsumer<ShardId, IndexEntry> collect =
                (shard, entry) -> {
                    if (entry.position().segment() == segment) {
                        inLogOrder.put(entry.position(), () -> verify(shard, entry));
                    }
                };
        if (!findByHeaders(segment, collect)) {
            index.forEach(collect);
        }
        inLogOrder.values().forEach(Runnable::run);
    }

    /** Visits the live shards whose headers are readable, and returns whether those are all. */
    private boolean findByHeaders(long segment, BiConsumer<ShardId, IndexEntry> visitor) {
        boolean sealed = segment < log.end().segment();
        // Read before the scan, so that a deletion cannot make up for a skipped record.
        SegmentUsage.Sizes used = usage.all().get(segment);
        if (!sealed || used == null) {
            return false;
        }
        AtomicLong foundBytes = new AtomicLong();
        try {
            var _ =
                    new SegmentScan(files)
                            .scan(
                                    new LogPoint(segment, 0),
                                    used.sizeBytes(),
                                    (header, at) -> {
                                        if (isLive(header, at)) {
                                            foundBytes.addAndGet(header.recordBytes());
                                            if (header.kind() == RecordKind.SHARD) {
                                                visitor.accept(
                                                        header.shard(), IndexEntry.of(header, at));
                                            }
                                        }
                                    });
        } catch (IOException _) {
            return false; // Verifying the shards reports it.
        }
        return foundBytes.get() == used.liveBytes();
    }

    private boolean isLive(RecordHeader header, LogPoint at) {
        return switch (header.kind()) {
            case TOMBSTONE -> index.tombstone(header.shard()).filter(at::equals).isPresent();
            case SHARD ->
                    index.find(header.shard())
                            .filter(IndexEntry.of(header, at)::equals)
                            .isPresent();
        };
    }

    private void move(LogPoint to) {
        cursor = to;
        index.markScrubbed(to);
    }

    private final class ScrubStep {
        final SegmentScan scan = new SegmentScan(files);
        final long bytes;
        long verified;
        boolean budgetReached;

        ScrubStep(long bytes) {
            this.bytes = bytes;
        }

        void verify(RecordHeader header, LogPoint at) {
            if (isLive(header, at)) {
                seenBytes += header.recordBytes();
                if (header.kind() == RecordKind.SHARD) {
                    Scrubber.this.verify(header.shard(), IndexEntry.of(header, at));
                    verified += header.recordBytes();
                }
            }
            if (verified >= bytes) {
                budgetReached = true;
                scan.stop();
            }
        }
    }

    private void verify(ShardId shard, IndexEntry entry) {
        try {
            RecordReader.verify(files, shard, entry);
        } catch (ShardException e) {
            boolean same = index.find(shard).filter(entry::equals).isPresent();
            if (same && e.failure() == ShardFailure.CORRUPT) {
                corruptCount.incrementAndGet();
                listener.onCorrupt(shard, String.valueOf(e.getMessage()));
            }
        }
    }
}
