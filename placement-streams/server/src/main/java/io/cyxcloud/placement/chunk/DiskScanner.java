package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.StreamEvent.DisksDown;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.chunk.core.ChunkDecider;
import io.cyxcloud.placement.chunk.core.ChunkDecision;
import io.cyxcloud.placement.chunk.core.ChunkHealthEvaluator;
import io.cyxcloud.placement.chunk.core.ChunkState;
import io.cyxcloud.placement.chunk.core.ChunkTally.Sum;
import io.cyxcloud.placement.chunk.core.StreamFold;
import io.cyxcloud.placement.chunk.core.UnavailableDisks;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.ChunkShape;
import io.cyxcloud.placement.row.DisksDownRow;
import io.cyxcloud.placement.row.ScanCursorRow;
import io.cyxcloud.placement.row.StreamRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the down and draining disks as one chunk partition knows them, and scans the chunks that
 * those disks hold.
 *
 * <p>When a disk goes down, returns, moves or starts draining, every chunk that names it is visited
 * in stream and chunk order, in bounded steps. The scan position is stored, so a scan resumes after
 * a restart. The wall clock only schedules the steps. The result of a visit depends on the chunk's
 * row and the disks unavailable at that time, so the rows after all scans end do not depend on
 * where the scans paused. A chunk that is placed or acknowledged during a scan is evaluated against
 * the same disks, so the scan may miss it safely.
 *
 * <p>The progress of a drain comes from a counter. Only a scan, which counts the shards that exist
 * only on that disk, can report that none is left. It is repeated once the counter is zero.
 *
 * <p>Confined to the task's thread, except for {@link #unavailable}.
 */
final class DiskScanner {
    private static final int STREAMS_PER_LOOKUP_MAX = 100;

    /** The interval between the reports of a drain, about two seconds. */
    private static final int STEPS_BETWEEN_COUNTS = 20;

    /** A drain may wait for a retired copy whose deletion was lost, which a scan repeats. */
    private static final int STALLED_REPORTS_MAX = 15;

    /** The last value of a drain's counter, and how often it was reported since the last scan. */
    private record Progress(Sum left, int reportCount) {}

    /** The running count of a scan that started at the first stream. */
    private static final class DrainCount {
        long shardCount;
        long bytes;
    }

    private final ChunkTables tables;
    private final int chunksPerStepMax;
    private final NavigableMap<DiskId, ScanCursorRow> scans;
    private final Map<DiskId, DrainCount> counts = new HashMap<>();
    private final Map<DiskId, Progress> progress = new HashMap<>();
    private DisksDownRow row;
    private volatile UnavailableDisks unavailable;
    private int budget;
    private boolean isOnlyRecount;
    private int stepsToCount = STEPS_BETWEEN_COUNTS;

    DiskScanner(ChunkTables tables, int chunksPerStepMax) {
        this.tables = tables;
        this.chunksPerStepMax = chunksPerStepMax;
        this.scans = tables.scans();
        this.row = tables.down();
        this.unavailable = unavailable(row);
        tables.countWith(row.members(), unavailable);
    }

    UnavailableDisks unavailable() {
        return unavailable;
    }

    /** Returns whether a scan is in progress or a disk is draining. */
    boolean hasWork() {
        return !scans.isEmpty() || !unavailable.draining().isEmpty();
    }

    /**
     * Applies a DisksDown event unless it is outdated, and restarts the scan of every disk whose
     * state changed.
     */
    void apply(DisksDown disksDown) {
        if (disksDown.epoch() <= row.epoch()) {
            return;
        }
        UnavailableDisks before = unavailable;
        Set<DiskId> moved = DiskInfo.moved(row.members(), disksDown.members());
        row =
                new DisksDownRow(
                        disksDown.epoch(),
                        disksDown.disks(),
                        disksDown.draining(),
                        disksDown.members());
        unavailable = unavailable(row);
        tables.putDown(row);
        tables.countWith(row.members(), unavailable);
        counts.clear(); // Running counts are based on the previous event.
        List<DiskId> changed = unavailable.changedSince(before);
        for (DiskId disk : Stream.concat(changed.stream(), moved.stream()).distinct().toList()) {
            if (moved.contains(disk)
                    || tables.isRecounting(disk)
                    || before.down().contains(disk) != unavailable.down().contains(disk)) {
                // A rebuild learns all locations midway, and must not repeat old deletions then.
                boolean isRevisited =
                        changed.contains(disk)
                                || (scans.containsKey(disk) && !tables.isOnlyRecounting(disk));
                tables.startRecount(disk, !isRevisited);
            }
            progress.remove(disk);
            scans.put(disk, ScanCursorRow.START);
            tables.putScan(disk, ScanCursorRow.START);
            startCount(disk);
        }
    }

    /** Advances the scans by one step. */
    void step(ChunkDecider decider, ChunkOutputs outputs) {
        if (--stepsToCount <= 0) {
            stepsToCount = STEPS_BETWEEN_COUNTS;
            // Repeated scans would otherwise take turns for ever, and starve that of a failed disk.
            boolean mayRepeat = scans.isEmpty();
            row.draining().forEach(disk -> reportDrain(disk, mayRepeat, outputs));
        }
        budget = chunksPerStepMax;
        for (Map.Entry<DiskId, ScanCursorRow> scan : List.copyOf(scans.entrySet())) {
            if (budget > 0) {
                scan(scan.getKey(), scan.getValue(), decider, outputs);
            }
        }
    }

    private void reportDrain(DiskId disk, boolean mayRepeat, ChunkOutputs outputs) {
        Progress last = progress.get(disk);
        if (last == null && scans.containsKey(disk)) {
            return; // The first scan is still raising the counter.
        }
        Sum left = tables.counters().shardsToReplace(disk);
        int reportCount = last != null && last.left().equals(left) ? last.reportCount() + 1 : 1;
        progress.put(disk, new Progress(left, reportCount));
        if (left.count() > 0) {
            outputs.addDrainProgress(disk, row.epoch(), left.count(), left.bytes());
        }
        if (mayRepeat && (left.count() <= 0 || reportCount >= STALLED_REPORTS_MAX)) {
            progress.put(disk, new Progress(left, 0));
            scans.put(disk, ScanCursorRow.START);
            startCount(disk);
        }
    }

    private void startCount(DiskId disk) {
        if (unavailable.draining().contains(disk)) {
            counts.put(disk, new DrainCount());
        }
    }

    private void scan(DiskId disk, ScanCursorRow from, ChunkDecider decider, ChunkOutputs outputs) {
        isOnlyRecount = tables.isOnlyRecounting(disk);
        ScanCursorRow at = from;
        boolean more = true;
        while (more) {
            List<StreamId> streams = tables.streamsOn(disk, at.stream(), STREAMS_PER_LOOKUP_MAX);
            more = streams.size() == STREAMS_PER_LOOKUP_MAX;
            for (StreamId stream : streams) {
                int first = stream.equals(at.stream()) ? at.chunk() : 0;
                if (first == 0
                        && !isOnlyRecount
                        && decider.logMs() > 0
                        && unavailable.isStable(disk)) {
                    onDiskReturned(stream, decider.logMs());
                }
                at = new ScanCursorRow(stream, visit(disk, stream, first, decider, outputs));
                if (budget <= 0) {
                    scans.put(disk, at);
                    tables.putScan(disk, at);
                    return;
                }
            }
        }
        scans.remove(disk);
        tables.dropScan(disk);
        DrainCount count = counts.remove(disk);
        if (count != null) {
            Sum counter = tables.counters().shardsToReplace(disk); // newer than a long scan
            Sum left = counter.count() > 0 ? counter : new Sum(count.shardCount, count.bytes);
            outputs.addDrainProgress(disk, row.epoch(), left.count(), left.bytes());
        }
    }

    /**
     * Visits a stream's chunks within the step's budget, and returns the chunk index at which to
     * resume.
     */
    private int visit(
            DiskId disk, StreamId stream, int first, ChunkDecider decider, ChunkOutputs outputs) {
        int countMax = budget;
        String idPrefix = Topics.CLUSTER_MAP.baseName() + "/" + row.epoch() + "/";
        DrainCount count = counts.get(disk);
        List<ChunkState.Chunk> chunks = tables.chunks(stream, first, countMax);
        for (ChunkState.Chunk chunk : chunks) {
            ChunkId id = new ChunkId(stream, chunk.index());
            ChunkDecision decision =
                    isOnlyRecount
                            ? ChunkDecision.of(id, null, List.of())
                            : decider.revisit(id, chunk.row());
            if (decision.row() == null) {
                tables.recount(id, chunk.row());
            } else {
                tables.store(decision);
            }
            outputs.addCopyChanges(decision);
            // Emitted at most once per epoch, because the row records the last emitted health.
            decision.events().forEach(event -> outputs.addEvent(event, idPrefix));
            if (count != null) {
                add(count, disk, chunk.row());
            }
        }
        budget -= Math.max(1, chunks.size());
        return chunks.size() == countMax
                ? chunks.getLast().index() + 1
                : ScanCursorRow.END_OF_STREAM;
    }

    private void add(DrainCount count, DiskId disk, ChunkRow chunk) {
        int needed = ChunkHealthEvaluator.dependentShardCount(chunk, disk, unavailable);
        @Nullable ChunkShape shape = chunk.shape();
        if (needed > 0 && shape != null) {
            count.shardCount += needed;
            count.bytes += (long) needed * shape.shardSizeBytes();
        }
    }

    private void onDiskReturned(StreamId stream, long nowMs) {
        StreamRow before = tables.stream(stream);
        if (before != null) {
            tables.replace(stream, before, StreamFold.diskReturned(before, nowMs));
        }
    }

    private static UnavailableDisks unavailable(DisksDownRow row) {
        return new UnavailableDisks(Set.copyOf(row.disks()), Set.copyOf(row.draining()));
    }
}
