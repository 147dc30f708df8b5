package io.cyxcloud.kafka.recovery.core;

import java.util.List;
import java.util.Optional;

/**
 * What one replica's files hold of a partition. All numbers are offsets, and ends are exclusive.
 *
 * @param start the log start offset; earlier records were deleted on purpose
 * @param end the offset after the last intact record
 * @param durableEnd the offset that the replica is known to have reached, or a lower bound of it
 * @param runs the intact records, in order; a gap between two runs is damage
 */
public record PartitionCopy(long start, long end, long durableEnd, List<Run> runs) {
    /** Consecutive offsets that one leader wrote. Compaction may have removed their records. */
    public record Run(long first, long end, int epoch) {
        /** The epoch of offsets that have no record left to show it. */
        public static final int UNKNOWN_EPOCH = -1;
    }

    public PartitionCopy {
        runs = List.copyOf(runs);
    }

    /** Returns whether synced records are missing from the end, which no power cut explains. */
    public boolean hasLostTail() {
        return end < durableEnd;
    }

    /** Returns the leader epoch of the last intact record. */
    public int lastEpoch() {
        return runs.stream().mapToInt(Run::epoch).max().orElse(Run.UNKNOWN_EPOCH);
    }

    /** Returns the run that includes an offset. */
    public Optional<Run> runAt(long offset) {
        return runs.stream().filter(run -> run.first() <= offset && offset < run.end()).findFirst();
    }

    /** Returns whether every offset of a range is intact. */
    public boolean covers(long from, long to) {
        long next = from;
        for (Run run : runs) {
            if (run.first() <= next) {
                next = Math.max(next, run.end());
            }
        }
        return next >= to;
    }

    /** Returns whether another copy has a later leader's records in place of this offset. */
    public boolean isOverwrittenAt(long offset, PartitionCopy other) {
        int epoch = runAt(offset).map(Run::epoch).orElse(Run.UNKNOWN_EPOCH);
        return epoch != Run.UNKNOWN_EPOCH
                && other.runs.stream()
                        .anyMatch(run -> run.epoch() > epoch && run.first() <= offset);
    }

    /** Returns the copy without the records from an offset on. */
    public PartitionCopy before(long offset) {
        List<Run> kept =
                runs.stream()
                        .filter(run -> run.first() < offset)
                        .map(run -> new Run(run.first(), Math.min(run.end(), offset), run.epoch()))
                        .toList();
        return new PartitionCopy(
                start, kept.isEmpty() ? start : kept.getLast().end(), durableEnd, kept);
    }

    /** Returns whether both can be parts of one log, in which epochs never decrease. */
    boolean agreesWith(PartitionCopy other) {
        return !hasLaterEpochEarlier(other) && !other.hasLaterEpochEarlier(this);
    }

    private boolean hasLaterEpochEarlier(PartitionCopy other) {
        return other.runs.stream()
                .filter(theirs -> theirs.epoch() != Run.UNKNOWN_EPOCH)
                .anyMatch(theirs ->
                        runs.stream()
                                .anyMatch(own ->
                                        own.epoch() > theirs.epoch()
                                                && own.first() < theirs.end()));
    }

    /**
     * Returns the offset below which two copies have the same history. Copies with records of one
     * epoch are prefixes of that leader's log up to those records (Raft's Log Matching property).
     */
    long commonEnd(PartitionCopy other) {
        long common = 0;
        for (Run own : runs) {
            for (Run theirs : other.runs) {
                if (own.epoch() == theirs.epoch() && own.epoch() != Run.UNKNOWN_EPOCH) {
                    common = Math.max(common, Math.min(own.end(), theirs.end()));
                }
            }
        }
        return common;
    }
}
