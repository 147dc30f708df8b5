package io.cyxcloud.kafka.recovery.core;

import io.cyxcloud.kafka.recovery.core.PartitionCopy.Run;
import io.cyxcloud.kafka.recovery.core.RepairPlan.Piece;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * All intact records of a partition's latest history. Unlike a {@link RepairPlan}, it may have
 * gaps.
 *
 * @param pieces in order of their offsets
 * @param end the offset after the last intact record
 */
public record MergedCopies(List<Piece> pieces, long end) {
    public MergedCopies {
        pieces = List.copyOf(pieces);
    }

    /** Merges one or more copies. Records that a later leader has replaced are left out. */
    public static MergedCopies of(List<PartitionCopy> copies) {
        PartitionCopy latest =
                Collections.max(
                        copies,
                        Comparator.comparingInt(PartitionCopy::lastEpoch)
                                .thenComparingLong(PartitionCopy::end));
        List<Piece> all = new ArrayList<>();
        for (int source = 0; source < copies.size(); source++) {
            for (Run run : copies.get(source).runs()) {
                all.add(new Piece(source, run));
            }
        }
        all.sort(Comparator.comparingLong(piece -> piece.run().first()));
        long[] usableEnds = copies.stream().mapToLong(latest::commonEnd).toArray();
        List<Piece> pieces = new ArrayList<>();
        long next = 0;
        for (Piece piece : all) {
            long first = Math.max(next, piece.run().first());
            long end = Math.min(piece.run().end(), usableEnds[piece.source()]);
            if (first < end) {
                pieces.add(new Piece(piece.source(), new Run(first, end, piece.run().epoch())));
                next = end;
            }
        }
        return new MergedCopies(pieces, latest.end());
    }
}
