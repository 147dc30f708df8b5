package io.cyxcloud.kafka.recovery.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The content that a replica's partition should have, and the source of each range.
 *
 * <p>A plan only fills gaps and extends the replica's own history. It never chooses between
 * diverging histories, which is left to Kafka's leader epochs, but drops a damaged tail that no
 * other replica has received. Records that it adds may be uncommitted, as if a fetch had arrived
 * just before the crash. See Alagappan et al., "Protocol-Aware Recovery for Consensus-Based
 * Storage", FAST 2018.
 *
 * @param start the first offset from which all records up to {@code end} are available
 * @param end exclusive
 * @param pieces cover that range, in order
 * @param hasLostTail whether the copies end before an offset that this history had reached
 */
public record RepairPlan(long start, long end, List<Piece> pieces, boolean hasLostTail) {
    /** The source number of the replica under repair. */
    public static final int OWN = 0;

    /** A range of offsets, and the index of the copy that supplies it. */
    public record Piece(int source, PartitionCopy.Run run) {}

    public RepairPlan {
        pieces = List.copyOf(pieces);
    }

    /**
     * Plans a repair.
     *
     * @param copies the replica's own, and then the others; if two extend it differently, the
     *     earlier one wins
     * @param wantedStart the offset below which no record is needed
     * @param prefersOwn false takes records from the others wherever they have them
     */
    public static RepairPlan of(List<PartitionCopy> copies, long wantedStart, boolean prefersOwn) {
        RepairPlan plan = extending(copies, wantedStart, prefersOwn);
        if (plan.start <= wantedStart || !isOutvoted(copies)) {
            return plan;
        }
        // Records that only their leader has are uncommitted, so damage among them loses nothing.
        List<PartitionCopy> trimmed = new ArrayList<>(copies);
        long neededEnd = copies.get(OWN).durableEnd();
        for (int i = 0; i < copies.size(); i++) {
            List<PartitionCopy> others = new ArrayList<>(copies);
            PartitionCopy copy = others.remove(i);
            long shared = others.stream().mapToLong(copy::commonEnd).reduce(wantedStart, Math::max);
            if (!copy.covers(shared, copy.end())) {
                trimmed.set(i, copy.before(shared));
                neededEnd = Math.max(neededEnd, copy.durableEnd());
            }
        }
        RepairPlan shorter = extending(trimmed, wantedStart, prefersOwn);
        return shorter.start < plan.start && shorter.end >= neededEnd ? shorter : plan;
    }

    /** Of three replicas, any two have every committed record. */
    private static boolean isOutvoted(List<PartitionCopy> copies) {
        return copies.stream().skip(1).filter(copy -> !copy.hasLostTail()).count() >= 2;
    }

    private static RepairPlan extending(
            List<PartitionCopy> copies, long wantedStart, boolean prefersOwn) {
        PartitionCopy own = copies.get(OWN);
        PartitionCopy longest = own;
        for (PartitionCopy copy : copies) {
            if (copy.end() > longest.end() && copy.agreesWith(longest) && copy.agreesWith(own)) {
                longest = copy;
            }
        }
        long end = Math.max(longest.end(), wantedStart);
        long[] usableEnds = usableEnds(copies, longest);
        TreeSet<Long> bounds = new TreeSet<>(List.of(wantedStart));
        copies.stream()
                .flatMap(copy -> copy.runs().stream())
                .forEach(run -> bounds.addAll(List.of(run.first(), run.end())));

        List<Piece> backwards = new ArrayList<>();
        long start = end;
        for (long first : bounds.subSet(wantedStart, true, end, false).reversed()) {
            long to = start;
            Optional<Piece> piece =
                    IntStream.range(0, copies.size())
                            .mapToObj(i -> prefersOwn ? i : (i + 1) % copies.size())
                            .filter(source -> to <= usableEnds[source])
                            .flatMap(source ->
                                    copies.get(source).runAt(first).stream()
                                            .map(run ->
                                                    new Piece(
                                                            source,
                                                            new PartitionCopy.Run(
                                                                    first, to, run.epoch()))))
                            .findFirst();
            if (piece.isEmpty()) {
                break;
            }
            backwards.add(piece.get());
            start = first;
        }

        return new RepairPlan(
                start, end, backwards.reversed(), end < own.durableEnd() && !isOutvoted(copies));
    }

    /** Returns the offset up to which each copy is proven to have the history of the longest. */
    private static long[] usableEnds(List<PartitionCopy> copies, PartitionCopy longest) {
        long[] ends =
                copies.stream().mapToLong(copy -> copy.equals(longest) ? copy.end() : 0).toArray();
        // Two damaged copies may be linked only through a third.
        for (int round = 1; round < copies.size(); round++) {
            for (int i = 0; i < ends.length; i++) {
                for (int link = 0; link < ends.length; link++) {
                    if (ends[link] > ends[i]) {
                        ends[i] =
                                Math.max(
                                        ends[i],
                                        Math.min(
                                                ends[link],
                                                copies.get(i).commonEnd(copies.get(link))));
                    }
                }
            }
        }
        return ends;
    }

    /** Returns the pieces within a range, cut to it. */
    public List<Piece> between(long from, long to) {
        List<Piece> within = new ArrayList<>();
        for (Piece piece : pieces) {
            long first = Math.max(from, piece.run().first());
            long last = Math.min(to, piece.run().end());
            if (first < last) {
                within.add(
                        new Piece(
                                piece.source(),
                                new PartitionCopy.Run(first, last, piece.run().epoch())));
            }
        }
        return within;
    }

    /** Returns whether a range needs nothing from another replica. */
    public boolean keeps(long from, long to) {
        return between(from, to).stream().allMatch(piece -> piece.source() == OWN);
    }
}
