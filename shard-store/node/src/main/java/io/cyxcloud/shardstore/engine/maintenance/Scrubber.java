package io.cyxcloud.shardstore.engine.maintenance;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.api.EngineListener;
import io.cyxcloud.shardstore.engine.index.Recovery;
import io.cyxcloud.shardstore.engine.index.SegmentUsage;
import io.cyxcloud.shardstore.engine.index.ShardIndex;
import io.cyxcloud.shardstore.engine.log.IndexEntry;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.RecordHeader;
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
        this.cursor = index.scrubbed();
    }

    /** Returns the number of corrupt records found since startup. */
    public long corruptCount() {
        return corruptCount.get();
    }

    /** Returns the progress of the current pass, 0 to 1,000. */
    public int progressPermille() {
        LogPoint at = cursor;
        long total = Math.max(1, usage.sizeBytes());
        long before =
                usage.all().headMap(at.segment()).values().stream()
                        .mapToLong(SegmentUsage.Sizes::sizeBytes)
                        .sum();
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
     * Verifies every shard that the index locates in a segment. This scans the entire index, so use
     * it only for suspect segments.
     */
    public void verifySegment(long segment) {
        Map<LogPoint, Runnable> inLogOrder = new TreeMap<>();
        index.forEach((shard, entry) -> {
            if (entry.position().segment() == segment) {
                inLogOrder.put(entry.position(), () -> verify(shard, entry));
            }
        });
        inLogOrder.values().forEach(Runnable::run);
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
            ShardId shard = header.shard();
            switch (header.kind()) {
                case TOMBSTONE -> {
                    if (index.tombstone(shard).filter(at::equals).isPresent()) {
                        seenBytes += header.recordBytes();
                    }
                }
                case SHARD -> {
                    IndexEntry entry = IndexEntry.of(header, at);
                    if (index.find(shard).filter(entry::equals).isPresent()) {
                        Scrubber.this.verify(shard, entry);
                        seenBytes += header.recordBytes();
                        verified += header.recordBytes();
                    }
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
