package io.cyxcloud.shardstore.engine.index;

import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.RecordCodec;
import io.cyxcloud.shardstore.engine.log.RecordHeader;
import io.cyxcloud.shardstore.engine.log.SegmentFile;
import io.cyxcloud.shardstore.engine.log.SegmentFiles;
import io.cyxcloud.shardstore.engine.log.SegmentScan;
import io.cyxcloud.shardstore.engine.log.SegmentWipe;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the index up to date with the segments at startup. Replays from the index's checkpoint, or
 * from the beginning if the index is missing, unreadable or ahead of the segments. Runs on the
 * opening thread before anything else uses the files.
 */
public final class Recovery {
    /**
     * The recovered state.
     *
     * @param end the position of the next write; torn records beyond it are still in the file
     * @param scrubbed the scrubber's cursor
     * @param foundDamage whether files had changed in a way that a crash does not explain
     */
    public record Result(
            ShardIndex index,
            SegmentUsage usage,
            LogPoint end,
            LogPoint scrubbed,
            boolean foundDamage) {}

    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);
    private static final int PAGE = RecordCodec.ALIGNMENT_BYTES;
    private static final int FOLD_COUNT_MAX = 4096;
    private static final long REPORT_INTERVAL_NS = 10_000_000_000L;

    private final SegmentFiles files;
    private final ShardIndex index;
    private final SegmentUsage usage;
    private final SegmentWipe wipe;
    private IndexFold fold;

    private Recovery(SegmentFiles files, ShardIndex index, SegmentUsage usage) {
        this.files = files;
        this.index = index;
        this.usage = usage;
        this.wipe = new SegmentWipe(files);
        this.fold = new IndexFold(index, usage);
    }

    /**
     * Runs recovery.
     *
     * @param tailBytes length of the log tail that may not have been durable at a crash
     */
    public static Result run(SegmentFiles files, IndexSource source, long tailBytes)
            throws IOException {
        files.ensureHeadroom(0);
        ShardIndex index = source.open();
        try {
            deleteObsoleteSegments(files, index);
            NavigableMap<Long, Long> sizes = files.sizes();
            boolean foundDamage = hasLostRecords(index, sizes) || index.replacesDamaged();
            LogPoint checkpoint = index.checkpoint().orElse(LogPoint.START);
            if (!checkpoint.equals(LogPoint.START)
                    && checkpoint.offset() > sizes.getOrDefault(checkpoint.segment(), -1L)) {
                LOG.warn("the index is ahead of the segments; rebuilding it");
                index.close();
                index = source.create();
                foundDamage = true;
                checkpoint = LogPoint.START;
            }
            SegmentUsage usage = SegmentUsage.of(sizes, index.liveBytes());
            LogPoint end = new Recovery(files, index, usage).replay(sizes, checkpoint, tailBytes);
            if (sizes.containsKey(end.segment())) {
                usage.setSizeBytes(end.segment(), end.offset());
            }
            return new Result(index, usage, end, index.scrubbed(), foundDamage);
        } catch (IOException | RuntimeException e) {
            index.close();
            throw e;
        }
    }

    /** Returns whether a segment is too short for its live records, or has newly disappeared. */
    private static boolean hasLostRecords(ShardIndex index, NavigableMap<Long, Long> sizes) {
        IndexChanges changes = new IndexChanges();
        boolean isLost = false;
        for (var live : index.liveBytes().entrySet()) {
            isLost |= live.getValue() > sizes.getOrDefault(live.getKey(), 0L);
            if (!sizes.containsKey(live.getKey())) {
                changes.liveBytes.put(live.getKey(), Optional.empty());
            }
        }
        if (isLost) {
            index.apply(changes);
        }
        return isLost;
    }

    /** Deletes segments that were marked obsolete just before a crash. */
    private static void deleteObsoleteSegments(SegmentFiles files, ShardIndex index)
            throws IOException {
        IndexChanges changes = new IndexChanges();
        for (long segment : index.obsoleteSegments()) {
            files.delete(segment);
            changes.obsolete.put(segment, false);
        }
        if (!changes.obsolete.isEmpty()) {
            index.apply(changes);
        }
    }

    private LogPoint replay(NavigableMap<Long, Long> sizes, LogPoint from, long tailBytes)
            throws IOException {
        syncReplayedSegments(sizes, from);
        LogPoint end = from;
        SegmentScan scan =
                new SegmentScan(
                        files,
                        (at, bytes) ->
                                wipePadding(at, bytes, sizes.getOrDefault(at.segment(), 0L)));
        // Streamed records that were committed after the checkpoint had passed them.
        for (LogPoint at : index.reservations()) {
            Optional<RecordHeader> header = scan.read(at, sizes.getOrDefault(at.segment(), 0L));
            if (header.isPresent()) {
                fold.add(header.get(), at);
            }
        }
        long reportedNs = System.nanoTime();
        for (var segment : sizes.tailMap(from.segment()).entrySet()) {
            if (System.nanoTime() - reportedNs > REPORT_INTERVAL_NS) {
                reportedNs = System.nanoTime();
                LOG.info(
                        "indexed {} of {} segments",
                        sizes.headMap(segment.getKey()).size(),
                        sizes.size());
            }
            boolean last = segment.getKey().equals(sizes.lastKey());
            long size = segment.getValue();
            LogPoint start =
                    segment.getKey() == from.segment() ? from : new LogPoint(segment.getKey(), 0);
            long verifyFrom = last ? size - tailBytes : size;
            end = scan.scan(start, size, verifyFrom, this::foldRecord, this::wipe);
        }
        fold.apply(end, List.of());
        return end;
    }

    /**
     * After the process was killed, a record may exist only in the page cache. Once it is indexed,
     * a repeated put is acknowledged without another sync.
     */
    private void syncReplayedSegments(NavigableMap<Long, Long> sizes, LogPoint from)
            throws IOException {
        Set<Long> segments = new TreeSet<>(sizes.tailMap(from.segment()).keySet());
        for (LogPoint at : index.reservations()) {
            if (sizes.containsKey(at.segment())) {
                segments.add(at.segment());
            }
        }
        for (long segment : segments) {
            try (SegmentFile file = files.open(segment)) {
                file.sync();
            }
        }
    }

    private void foldRecord(RecordHeader header, LogPoint at) {
        fold.add(header, at);
        if (fold.count() >= FOLD_COUNT_MAX) {
            fold.apply(at, List.of());
            fold = new IndexFold(index, usage);
        }
    }

    /**
     * Erases a torn record. Otherwise a later index rebuild would find it in the middle of the log,
     * treat it as a corrupt shard and prefer it to an earlier intact copy.
     */
    private void wipe(RecordHeader header, LogPoint at) throws IOException {
        LOG.warn("{} at {} was only partially written", header.shard(), at);
        try (SegmentFile file = files.open(at.segment())) {
            // The payload goes first, because nothing could find it without the header.
            wipe.range(file, at.plus(PAGE), header.recordBytes() - PAGE);
            file.sync();
            wipe.range(file, at, PAGE);
            file.sync();
        }
    }

    /** Destroys what an interrupted upload or compaction wrote, which no deletion would find. */
    private void wipePadding(LogPoint at, int lengthBytes, long sizeBytes) {
        long bytes = Math.min(lengthBytes, sizeBytes - at.offset()) & -PAGE;
        try (SegmentFile file = files.open(at.segment())) {
            wipe.range(file, at.plus(PAGE), bytes - PAGE);
            file.sync();
        } catch (IOException e) {
            LOG.warn("failed to wipe the unfinished record at {}", at, e);
        }
    }
}
