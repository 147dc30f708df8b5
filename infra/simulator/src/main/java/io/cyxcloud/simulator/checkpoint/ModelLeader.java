package io.cyxcloud.simulator.checkpoint;

import io.cyxcloud.placement.checkpoint.core.CheckpointSchedule;
import io.cyxcloud.placement.checkpoint.core.CheckpointStage;
import io.cyxcloud.placement.checkpoint.core.KeptCheckpoints;
import io.cyxcloud.placement.checkpoint.core.KeptCheckpoints.FileKind;
import io.cyxcloud.simulator.checkpoint.ModelCluster.Checkpoint;
import io.cyxcloud.simulator.checkpoint.ModelCluster.Partition;
import io.cyxcloud.simulator.checkpoint.ModelCluster.Step;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A leader as a queue of single operations on the {@link ModelCluster}, so that it can crash or
 * pause between any two. It never learns that it was replaced. Not thread-safe.
 */
final class ModelLeader {
    /** Mistakes that the model must detect. */
    enum Defect {
        NONE,
        TRUNCATES_TO_NEWER,
        TRUSTS_MANIFESTS,
        IGNORES_ARCHIVE
    }

    private final ModelCluster cluster;
    private final CheckpointSchedule schedule;
    private final Defect defect;
    private final Deque<Runnable> operations = new ArrayDeque<>();
    private List<Checkpoint> verified = List.of();
    private long lastStep = -1;
    private int stepEnd;
    private int archived;
    private int cut;
    private long createdMs;
    private @Nullable Checkpoint written;

    ModelLeader(ModelCluster cluster, CheckpointSchedule schedule, Defect defect) {
        this.cluster = cluster;
        this.schedule = schedule;
        this.defect = defect;
    }

    /** Performs one operation. */
    void advance() {
        if (operations.isEmpty()) {
            plan();
        } else {
            operations.removeFirst().run();
        }
    }

    private void plan() {
        open();
        verify();
        var times =
                new CheckpointSchedule.Times(
                        cluster.nowMs,
                        cluster.changedMs,
                        verified.isEmpty() ? 0 : verified.getFirst().createdMs(),
                        verified.size() < 2 ? 0 : verified.getLast().createdMs());
        boolean damaged = !cluster.newestTwo().stream().allMatch(cluster::isIntact);
        if (schedule.due(true, damaged, times, new CheckpointSchedule.Growth(0, 0, 0))
                .isPresent()) {
            Stream.of(CheckpointStage.values()).forEach(this::enqueue);
            return;
        }
        if (stepEnd < cluster.end()) {
            enqueueStep();
        }
        enqueue(CheckpointStage.TRUNCATE);
        enqueue(CheckpointStage.DELETE);
    }

    private void enqueue(CheckpointStage stage) {
        switch (stage) {
            case ROLL -> {}
            case ARCHIVE -> operations.add(this::archive);
            case CUT ->
                    operations.add(() -> {
                        createdMs = cluster.nowMs;
                        cut = cluster.folded;
                    });
            case CLAIM -> enqueueStep();
            case FILES -> operations.add(this::writeFiles);
            case VERIFY -> operations.add(() -> require(cluster.checkpointData.contains(lastStep)));
            case MANIFEST ->
                    operations.add(() ->
                            cluster.checkpointManifests.put(
                                    lastStep, Objects.requireNonNull(written)));
            case COVER -> {
                enqueueStep();
                operations.add(this::verify);
            }
            case TRUNCATE -> {
                operations.add(() -> truncate(Partition.COMMANDS));
                operations.add(() -> truncate(Partition.CHANGELOG));
            }
            case DELETE -> operations.add(() -> kept().ifPresent(this::enqueueDeletions));
        }
    }

    private void open() {
        if (lastStep < 0) {
            var last = cluster.stepManifests.lastEntry();
            lastStep = last == null ? 0 : last.getKey();
            stepEnd = last == null ? 0 : last.getValue().end();
        }
    }

    private void verify() {
        verified =
                cluster.checkpointManifests.descendingMap().values().stream()
                        .filter(one ->
                                defect == Defect.TRUSTS_MANIFESTS || cluster.isIntact(one.number()))
                        .limit(2)
                        .toList();
    }

    /** The archive may leave a short range for later. */
    private void archive() {
        cluster.archived = Math.max(cluster.archived, cluster.end() - cluster.end() % 8);
        archived = cluster.archived;
    }

    private void enqueueStep() {
        int[] end = new int[1];
        operations.add(() -> {
            end[0] = cluster.end();
            if (require(cluster.commandsBegin <= stepEnd)) {
                cluster.stepRecords.add(lastStep + 1);
            }
        });
        operations.add(() ->
                require(
                        cluster.stepManifests.putIfAbsent(lastStep + 1, new Step(stepEnd, end[0]))
                                == null));
        operations.add(() -> {
            if (require(lastStep == 0 || cluster.stepManifests.containsKey(lastStep))) {
                lastStep++;
                stepEnd = end[0];
                if (lastStep == cluster.stepManifests.lastKey()) {
                    cluster.recoveryPoint = Math.max(cluster.recoveryPoint, stepEnd);
                }
            }
        });
    }

    private void writeFiles() {
        Checkpoint base =
                verified.isEmpty() ? new Checkpoint(0, 0, 0, 0, 0, 0) : verified.getFirst();
        if (require(
                (verified.isEmpty() || cluster.isIntact(base.number()))
                        && cluster.changelogBegin <= base.cut()
                        && base.cut() <= cut)) {
            long start =
                    KeptCheckpoints.startOffset(
                            cluster.commandsBegin,
                            defect == Defect.IGNORES_ARCHIVE ? stepEnd : archived,
                            List.of(Math.max(0L, cut - 1), (long) stepEnd));
            long state = cluster.fold(base.state(), base.cut(), cut);
            written = new Checkpoint(lastStep, createdMs, state, cut, (int) start, stepEnd);
            cluster.checkpointData.add(lastStep);
        }
    }

    private Optional<KeptCheckpoints<Partition>> kept() {
        return KeptCheckpoints.of(verified.stream().map(Checkpoint::coverage).toList());
    }

    private void truncate(Partition partition) {
        kept().ifPresent(kept -> {
            Map<Partition, Long> limits =
                    defect == Defect.TRUNCATES_TO_NEWER
                            ? kept.newer().startOffsets()
                            : kept.truncationLimits();
            int limit = limits.getOrDefault(partition, 0L).intValue();
            switch (partition) {
                case COMMANDS -> cluster.commandsBegin = Math.max(cluster.commandsBegin, limit);
                case CHANGELOG -> cluster.changelogBegin = Math.max(cluster.changelogBegin, limit);
            }
        });
    }

    private void enqueueDeletions(KeptCheckpoints<Partition> kept) {
        enqueueDeletions(kept, FileKind.CHECKPOINT, cluster.checkpointManifests.keySet());
        enqueueDeletions(kept, FileKind.CHECKPOINT, cluster.checkpointData);
        enqueueDeletions(kept, FileKind.STEP_RECORDS, cluster.stepRecords);
        enqueueDeletions(kept, FileKind.STEP_MANIFEST, cluster.stepManifests.keySet());
    }

    private void enqueueDeletions(KeptCheckpoints<Partition> kept, FileKind kind, Set<Long> files) {
        files.stream()
                .filter(number -> kept.isObsolete(kind, number))
                .forEach(number -> operations.add(() -> files.remove(number)));
    }

    /** Abandons the planned operations unless the condition holds, as an exception would. */
    private boolean require(boolean condition) {
        if (!condition) {
            operations.clear();
            lastStep = -1;
        }
        return condition;
    }
}
