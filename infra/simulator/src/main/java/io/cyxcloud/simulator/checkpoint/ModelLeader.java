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
import java.util.HashSet;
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
        IGNORES_ARCHIVE,
        DELETES_SHARED_FILES
    }

    private final ModelCluster cluster;
    private final CheckpointSchedule schedule;
    private final Defect defect;
    private final Deque<Runnable> operations = new ArrayDeque<>();
    private List<Checkpoint> verified = List.of();
    private List<Long> listed = List.of();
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
        boolean damaged =
                !cluster.newestTwo().stream().allMatch(cluster::looksIntact)
                        || (verified.size() == 2 && kept().isEmpty());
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
        listed = cluster.newestTwo();
        boolean isTrusted = listed.stream().allMatch(cluster::looksIntact);
        verified =
                cluster.checkpointManifests.descendingMap().values().stream()
                        .filter(one ->
                                defect == Defect.TRUSTS_MANIFESTS
                                        || isTrusted
                                        || cluster.isIntact(one.number()))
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
        Checkpoint base = verified.isEmpty() ? Checkpoint.ORIGIN : verified.getFirst();
        boolean shares = cluster.newestTwo().indexOf(base.number()) == 0;
        if (require(
                (verified.isEmpty()
                                || (shares
                                        ? cluster.looksIntact(base.number())
                                        : cluster.isIntact(base.number())))
                        && cluster.changelogBegin <= base.cut()
                        && base.cut() <= cut)) {
            long start =
                    KeptCheckpoints.startOffset(
                            cluster.commandsBegin,
                            defect == Defect.IGNORES_ARCHIVE ? stepEnd : archived,
                            List.of(Math.max(0L, cut - 1), (long) stepEnd));
            long state = cluster.fold(base.state(), base.cut(), cut);
            Set<Long> files = new HashSet<>(base.files());
            files.removeIf(file -> !shares || (file + cut + lastStep) % 3 == 0); // merged
            files.add(lastStep);
            written =
                    new Checkpoint(
                            lastStep,
                            createdMs,
                            state,
                            cut,
                            (int) start,
                            stepEnd,
                            base.number(),
                            files);
            cluster.checkpointData.add(lastStep);
        }
    }

    private Optional<KeptCheckpoints<Partition>> kept() {
        return KeptCheckpoints.of(
                verified.stream()
                        .filter(one -> listed.contains(one.number()))
                        .map(Checkpoint::coverage)
                        .toList());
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
        enqueueDeletions(kept, FileKind.CHECKPOINT, cluster.checkpointManifests.keySet(), false);
        enqueueDeletions(
                kept,
                FileKind.CHECKPOINT,
                cluster.checkpointData,
                defect != Defect.DELETES_SHARED_FILES);
        enqueueDeletions(kept, FileKind.STEP_RECORDS, cluster.stepRecords, false);
        enqueueDeletions(kept, FileKind.STEP_MANIFEST, cluster.stepManifests.keySet(), false);
    }

    private void enqueueDeletions(
            KeptCheckpoints<Partition> kept, FileKind kind, Set<Long> files, boolean isData) {
        files.stream()
                .filter(number -> kept.isObsolete(kind, number, isData ? number.toString() : ""))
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
