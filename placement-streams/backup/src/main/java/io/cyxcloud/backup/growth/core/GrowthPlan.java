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
public record GrowthPlan(List<LayoutRow> layouts, long logGeneration) {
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

    /** Identifies the copy that unfinished children need. A recovery starts another. */
    public long generation() {
        return Math.max(storedGeneration(), logGeneration << Integer.SIZE);
    }

    /** Returns the generation below which every attempt has ended. */
    private long liveGeneration() {
        LayoutRow first = layouts.getFirst();
        boolean hasFailed = first.canAbandon() && first.generation() < storedGeneration();
        return first.generation() + (hasFailed ? 1 : 0);
    }

    private long storedGeneration() {
        return layouts.stream().mapToLong(LayoutRow::generation).max().orElseThrow();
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
                    || (lacksPeer && (isWritable || p < count()))
                    || (one.phase() == GrowthPhase.SEALED && hasChildOfAnotherSeal(p))) {
                return true;
            }
        }
        return false;
    }

    private boolean hasChildOfAnotherSeal(int parent) {
        LayoutRow sealed = layouts.get(parent);
        return IntStream.iterate(parent, p -> p < layouts.size(), p -> p + sealed.count())
                .mapToObj(layouts::get)
                .anyMatch(
                        one -> one.phase().isReadable() && one.offsetBase() != sealed.offsetBase());
    }

    /**
     * Returns the first unfinished action; empty when the growth is complete.
     *
     * @param isCaughtUp whether the last copy reached the end of every parent
     */
    public Optional<Action> next(boolean isCaughtUp) {
        return count() < layouts.size()
                ? abandon().or(this::finish).or(() -> grow(isCaughtUp))
                : finish();
    }

    /**
     * Ends a copy that some partition has left, so that writes do not wait for the next. The first
     * to leave had not finished its part, so no driver can switch to that copy. Children go first,
     * because none may serve beside a writable parent.
     */
    private Optional<Action> abandon() {
        int target = layouts.size();
        Predicate<LayoutRow> behind =
                one -> one.canAbandon() && one.generation() < liveGeneration();
        return advance(GrowthStep.ABANDON, target, find(count(), target, behind))
                .or(() -> advance(GrowthStep.ABANDON, target, find(1, count(), behind)))
                .or(() -> advance(GrowthStep.ABANDON, target, find(0, 1, behind)));
    }

    /**
     * Returns a step's generation. Only the first partition starts an attempt, and fixes its
     * target. Other steps name the attempt that it had, so a late one cannot affect a later
     * attempt.
     */
    public long generationOf(Advance advance) {
        return switch (advance.step()) {
            case BEGIN -> advance.partitions().contains(0) ? generation() + 1 : liveGeneration();
            case CLEAR, PRUNE -> generation();
            case RENEW, SEAL, SWITCH, OPEN, ABANDON -> liveGeneration();
        };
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
        List<Integer> stale = find(count(), target, this::isStale);
        // Another parent may have finished, if the log has lost the last steps of the first.
        Predicate<LayoutRow> idle = in(GrowthPhase.STABLE).and(one -> one.count() < target);
        List<Integer> adopting = find(count(), target, in(GrowthPhase.ADOPTING));
        boolean isCopying = layouts.getFirst().phase() == GrowthPhase.COPYING;
        return advance(GrowthStep.BEGIN, target, find(0, 1, idle))
                .or(() -> advance(GrowthStep.BEGIN, target, find(1, count(), idle)))
                .or(() -> advance(GrowthStep.CLEAR, target, stale))
                .or(() -> copy(isCopying && !isCaughtUp ? adopting : List.of(), false))
                .or(() -> advance(GrowthStep.SEAL, target, find(0, 1, in(GrowthPhase.COPYING))))
                .or(() ->
                        advance(GrowthStep.SEAL, target, find(1, count(), in(GrowthPhase.COPYING))))
                .or(() -> copy(adopting, true))
                .or(() -> advance(GrowthStep.SWITCH, target, List.of(0)));
    }

    private boolean isStale(LayoutRow one) {
        return one.phase() == GrowthPhase.CLEARING
                || (one.phase() == GrowthPhase.ADOPTING && one.generation() != generation());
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
