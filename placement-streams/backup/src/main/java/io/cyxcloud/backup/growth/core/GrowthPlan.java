package io.cyxcloud.backup.growth.core;

import io.cyxcloud.events.object.GrowthStep;
import io.cyxcloud.placement.api.row.GrowthPhase;
import io.cyxcloud.placement.api.row.LayoutRow;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Derives the next step of a growth from the object partitions alone, so any leader can continue.
 *
 * @param layouts those of all partitions up to the new count. The first must be read before the
 *     others, which then have taken every step that precedes its own.
 */
public record GrowthPlan(List<LayoutRow> layouts, long generation) {
    public static final int PARTITIONS_MAX = 64;

    /** Work for some partitions. */
    public sealed interface Action {}

    /** Sends a step to the partitions. */
    public record Advance(GrowthStep step, int targetCount, List<Integer> partitions)
            implements Action {}

    /** Copies the next pages to the children. */
    public record Copy(List<Integer> children, boolean isSealed) implements Action {}

    public GrowthPlan {
        layouts = List.copyOf(layouts);
    }

    /** Returns the counts to which a cluster can grow, in ascending order. */
    public static List<Integer> targets(int count) {
        return IntStream.iterate(2 * count, n -> n <= PARTITIONS_MAX, n -> 2 * n).boxed().toList();
    }

    /** Returns the count under which clients route keys. */
    public int count() {
        return layouts.getFirst().count();
    }

    /** Identifies a child's copy. A recovery or a new journal in its parent starts another. */
    public long generationOf(int child) {
        return (generation << Integer.SIZE) + layouts.get(child % count()).generation();
    }

    /** Returns whether keys have two owners or none, which only lost commands can cause. */
    public boolean isBroken() {
        int highest = layouts.stream().mapToInt(LayoutRow::count).max().orElseThrow();
        for (int p = 0; p < layouts.size(); p++) {
            LayoutRow one = layouts.get(p);
            boolean isWritable = one.phase().isWritable();
            boolean lacksPeer =
                    layouts.stream()
                            .limit(one.count())
                            .anyMatch(peer -> !peer.phase().isReadable());
            if ((isWritable && one.count() < highest)
                    || (lacksPeer && (isWritable || p < count()))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the first unfinished action; empty when the growth is complete.
     *
     * @param isCaughtUp whether the last copy reached the end of every parent
     */
    public Optional<Action> next(boolean isCaughtUp) {
        return finish().or(() -> count() < layouts.size() ? grow(isCaughtUp) : Optional.empty());
    }

    /** The steps after the first partition has switched. It takes each of them last. */
    private Optional<Action> finish() {
        int count = count();
        Predicate<LayoutRow> own = one -> one.targetCount() == count;
        Predicate<LayoutRow> switched = own.and(in(GrowthPhase.SWITCHED));
        Predicate<LayoutRow> pruning = own.and(in(GrowthPhase.PRUNING));
        return advance(GrowthStep.SWITCH, count, find(1, count, own.and(in(GrowthPhase.SEALED))))
                .or(() -> advance(GrowthStep.OPEN, count, find(1, count, switched)))
                .or(() -> advance(GrowthStep.OPEN, count, find(0, 1, switched)))
                .or(() -> advance(GrowthStep.PRUNE, count, find(1, count, pruning)))
                .or(() -> advance(GrowthStep.PRUNE, count, find(0, 1, pruning)));
    }

    /** The steps until the first partition switches. It takes each of them first. */
    private Optional<Action> grow(boolean isCaughtUp) {
        int target = layouts.size();
        List<Integer> stale =
                IntStream.range(count(), target).filter(this::isStale).boxed().toList();
        List<Integer> adopting = find(count(), target, in(GrowthPhase.ADOPTING));
        boolean isCopying = layouts.getFirst().phase() == GrowthPhase.COPYING;
        return advance(GrowthStep.BEGIN, target, find(0, 1, in(GrowthPhase.STABLE)))
                .or(() ->
                        advance(GrowthStep.BEGIN, target, find(1, count(), in(GrowthPhase.STABLE))))
                .or(() -> advance(GrowthStep.CLEAR, target, stale))
                .or(() -> copy(isCopying && !isCaughtUp ? adopting : List.of(), false))
                .or(() -> advance(GrowthStep.SEAL, target, find(0, 1, in(GrowthPhase.COPYING))))
                .or(() ->
                        advance(GrowthStep.SEAL, target, find(1, count(), in(GrowthPhase.COPYING))))
                .or(() -> copy(adopting, true))
                .or(() -> advance(GrowthStep.SWITCH, target, List.of(0)));
    }

    private boolean isStale(int child) {
        LayoutRow one = layouts.get(child);
        return one.phase() == GrowthPhase.CLEARING
                || (one.phase() == GrowthPhase.ADOPTING && one.generation() != generationOf(child));
    }

    private List<Integer> find(int from, int to, Predicate<LayoutRow> test) {
        return IntStream.range(from, to).filter(p -> test.test(layouts.get(p))).boxed().toList();
    }

    private static Predicate<LayoutRow> in(GrowthPhase phase) {
        return one -> one.phase() == phase;
    }

    private static Optional<Action> advance(GrowthStep step, int target, List<Integer> partitions) {
        return partitions.isEmpty()
                ? Optional.empty()
                : Optional.of(new Advance(step, target, partitions));
    }

    private static Optional<Action> copy(List<Integer> children, boolean isSealed) {
        return children.isEmpty() ? Optional.empty() : Optional.of(new Copy(children, isSealed));
    }
}
