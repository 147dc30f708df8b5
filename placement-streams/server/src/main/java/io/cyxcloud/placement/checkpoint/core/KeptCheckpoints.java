package io.cyxcloud.placement.checkpoint.core;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The two newest verified checkpoints, and what they make obsolete.
 *
 * <p>Every decision has the form "all that precedes the older checkpoint". A leader that was paused
 * has an older pair than its successor, so it can only remove what the successor may remove too.
 *
 * <p>Files that the pair uses stay. No later checkpoint needs any other earlier file. It shares
 * only those of the newest manifest after its own step, and that is one of the pair or a
 * descendant: the older manifest existed before the newer one's step, and none lies between them.
 *
 * @param <P> a partition of a topic or a changelog
 */
public record KeptCheckpoints<P>(Coverage<P> older, Coverage<P> newer) {
    /**
     * The part of the log that a checkpoint replaces.
     *
     * @param number the number of the checkpoint and of its step
     * @param parent the newest checkpoint that existed before that step
     * @param startOffsets the first offset of each partition that is needed after the checkpoint
     */
    public record Coverage<P>(
            long number, long parent, Map<P, Long> startOffsets, Set<String> files) {
        public Coverage {
            startOffsets = Map.copyOf(startOffsets);
            files = Set.copyOf(files);
        }
    }

    /** The files of a backup. Each has the number of its checkpoint or step. */
    public enum FileKind {
        CHECKPOINT,
        STEP_MANIFEST,
        STEP_RECORDS
    }

    public KeptCheckpoints {
        if (older.number >= newer.number) {
            throw new IllegalArgumentException(older.number + " is not before " + newer.number);
        }
    }

    /**
     * Returns the pair; empty unless there are two, and one is the parent of the other.
     *
     * @param newest those of the two newest manifests that are intact, newest first
     */
    public static <P> Optional<KeptCheckpoints<P>> of(List<Coverage<P>> newest) {
        return newest.size() == 2 && newest.getFirst().parent == newest.getLast().number
                ? Optional.of(new KeptCheckpoints<>(newest.getLast(), newest.getFirst()))
                : Optional.empty();
    }

    /**
     * Returns the first offset of a partition that a new checkpoint must contain.
     *
     * @param beginning the first offset that the log still has
     * @param archivedEnd the offset after the last archived record
     * @param needed offsets that a store or a consumer reads again
     */
    public static long startOffset(long beginning, long archivedEnd, Collection<Long> needed) {
        return Math.max(beginning, needed.stream().reduce(archivedEnd, Math::min));
    }

    /** Returns the offset before which each partition may be truncated. */
    public Map<P, Long> truncationLimits() {
        Map<P, Long> limits = new HashMap<>();
        older.startOffsets.forEach((partition, start) ->
                limits.put(
                        partition,
                        Math.min(start, newer.startOffsets.getOrDefault(partition, 0L))));
        return limits;
    }

    /** Returns whether a step was written after the newer checkpoint's files. */
    public boolean isCoveredBy(long lastStep) {
        return lastStep > newer.number;
    }

    /**
     * Returns whether a file may be deleted. The manifest of the older checkpoint's step stays,
     * because the next step names its digest.
     */
    public boolean isObsolete(FileKind kind, long number, String name) {
        if (older.files.contains(name) || newer.files.contains(name)) {
            return false;
        }
        return switch (kind) {
            case CHECKPOINT, STEP_MANIFEST -> number < older.number;
            case STEP_RECORDS -> number <= older.number;
        };
    }
}
