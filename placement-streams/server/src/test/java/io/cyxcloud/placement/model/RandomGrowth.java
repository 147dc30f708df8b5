package io.cyxcloud.placement.model;

import io.cyxcloud.events.object.GrowthStep;
import io.cyxcloud.events.object.MovedRow;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.AdoptRows;
import io.cyxcloud.events.object.ObjectCommand.AdvanceGrowth;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.api.query.MetadataQuery.FindMovingRows;
import io.cyxcloud.placement.api.row.GrowthPhase;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Drives growths in small steps, with short pages, late and repeated commands, and restarts. */
final class RandomGrowth {
    private record Sent(int partition, ObjectCommand command) {}

    /** Runs after each command of the pause. */
    Runnable whilePaused = () -> {};

    int rowsWhilePaused;

    private final PackFixture at;
    private final Random random;
    private final List<Sent> sent = new ArrayList<>();
    private int parents;
    private int target;
    private long generation;

    RandomGrowth(PackFixture at, Random random) {
        this.at = at;
        this.random = random;
    }

    void begin(int targetCount) {
        parents = at.layout(0).count();
        target = targetCount;
        at.addPartitions(target);
        advance(GrowthStep.BEGIN, 0, parents);
        clear();
    }

    /** Starts the copy again, as after a recovery of the log. */
    void clear() {
        generation++;
        do {
            advance(GrowthStep.CLEAR, parents, target);
        } while (isAny(GrowthPhase.CLEARING));
    }

    /** Goes into the pause, and begins again from there. */
    void abandon() {
        advance(GrowthStep.SEAL, 0, parents);
        copyAll();
        generation++;
        advance(GrowthStep.ABANDON, parents, target);
        advance(GrowthStep.ABANDON, 1, parents);
        advance(GrowthStep.ABANDON, 0, 1);
        int wanted = target;
        target = parents; // A parent that has left the copy prunes under its own count.
        prune();
        begin(wanted);
    }

    /** Takes one step that leaves the cluster writable. */
    void step() {
        if (isAny(GrowthPhase.COPYING)) {
            copy(parents + random.nextInt(target - parents), true);
        }
        if (!sent.isEmpty()) {
            Sent late =
                    sent.get(
                            random.nextBoolean()
                                    ? random.nextInt(sent.size())
                                    : Math.max(0, sent.size() - 1 - random.nextInt(8)));
            at.apply(late.partition(), late.command());
        }
    }

    /** Completes the copy, and goes through the pause. The parents keep their hidden rows. */
    void switchOver() {
        copyAll();
        advance(GrowthStep.SEAL, 0, parents);
        copyAll();
        advance(GrowthStep.SWITCH, 0, parents);
        advance(GrowthStep.OPEN, 1, target);
        advance(GrowthStep.OPEN, 0, 1);
    }

    void pruneOnce() {
        advance(GrowthStep.PRUNE, 0, parents);
    }

    void prune() {
        for (int batch = 0; isAny(GrowthPhase.PRUNING); batch++) {
            assert batch < 1_000 : "pruning does not end";
            pruneOnce();
        }
    }

    private void copyAll() {
        int child = parents;
        while (child < target) {
            child += copy(child, false) ? 1 : 0;
        }
    }

    /** Reads a child's next page, and returns whether it is the last. */
    private boolean copy(int child, boolean isErratic) {
        Bytes after = at.layout(child).cursor();
        var page =
                at.served
                        .object(child % parents)
                        .movingRows(new FindMovingRows(child % parents, after));
        List<MovedRow> rows = page.children().get(child / parents - 1).rows();
        Bytes upTo = page.upTo();
        Bytes cut = rows.isEmpty() ? after : rows.get(random.nextInt(rows.size())).key();
        if (isErratic && isBefore(after, cut) && random.nextBoolean()) {
            rows = rows.stream().filter(row -> !isBefore(cut, row.key())).toList();
            upTo = cut;
        }
        boolean isSealed = page.layout().phase() == GrowthPhase.SEALED;
        rowsWhilePaused += isSealed ? rows.size() : 0;
        var adopt =
                new AdoptRows(
                        at.command(),
                        target,
                        generation,
                        after,
                        upTo,
                        rows,
                        isSealed && page.isLast() ? page.layout().offsetBase() : 0);
        if (isErratic && random.nextInt(3) == 0) {
            sent.add(new Sent(child, adopt));
        } else {
            send(child, adopt);
        }
        return page.isLast();
    }

    private void advance(GrowthStep step, int from, int end) {
        for (int partition = from; partition < end; partition++) {
            send(partition, new AdvanceGrowth(at.command(), target, generation, step));
        }
    }

    private void send(int partition, ObjectCommand command) {
        sent.add(new Sent(partition, command));
        at.apply(partition, command);
        if (random.nextInt(8) == 0) {
            at.objects.get(partition).restart();
        }
        if (!at.layout(0).phase().isWritable()) {
            whilePaused.run();
        }
    }

    private boolean isAny(GrowthPhase phase) {
        return IntStream.range(0, target).anyMatch(one -> at.layout(one).phase() == phase);
    }

    private static boolean isBefore(Bytes one, Bytes other) {
        return one.toHex().compareTo(other.toHex()) < 0;
    }
}
