package io.cyxcloud.simulator.checkpoint;

import io.cyxcloud.placement.checkpoint.core.CheckpointSchedule;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Runs checkpoint leaders that crash, pause and wake up again, while clients write and checkpoints
 * are damaged. After every operation it checks that a store can be restored, that nothing was
 * truncated unarchived, and that a recovery from the files reaches the recovery point with the
 * state of a full replay. Finally the backup must shrink to two checkpoints and stay unchanged.
 * Deterministic.
 */
public final class CheckpointSimulation {
    private static final CheckpointSchedule SCHEDULE = new CheckpointSchedule(2_000, 1L << 30);
    private static final int OPERATION_MS = 50;
    private static final int FORMER_LEADERS_MAX = 3;
    private static final int QUIET_OPERATIONS = 2_000;

    /** Counts of what happened. */
    public record Outcome(int checkpoints, int crashes, int pauses, int damaged) {
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%,d written, %,d damaged; %,d leaders crashed and %,d paused; nothing lost",
                    checkpoints,
                    damaged,
                    crashes,
                    pauses);
        }
    }

    private final SplittableRandom random;
    private final ModelLeader.Defect defect;
    private final ModelCluster cluster = new ModelCluster();
    private final List<ModelLeader> former = new ArrayList<>();
    private final Set<Long> checkpoints = new HashSet<>();
    private ModelLeader leader;
    private int crashes;
    private int pauses;

    CheckpointSimulation(long seed, ModelLeader.Defect defect) {
        this.random = new SplittableRandom(seed);
        this.defect = defect;
        this.leader = new ModelLeader(cluster, SCHEDULE, defect);
    }

    /**
     * Runs a number of operations with faults.
     *
     * @throws IllegalStateException if an invariant is violated
     */
    public static Outcome run(long seed, int operations) {
        return new CheckpointSimulation(seed, ModelLeader.Defect.NONE).run(operations);
    }

    Outcome run(int operations) {
        for (int count = 0; count < operations; count++) {
            disturb();
            advance(leader);
        }
        cluster.folded = cluster.end();
        cluster.changedMs = cluster.nowMs;
        IntStream.range(0, QUIET_OPERATIONS).forEach(_ -> advance(leader));
        long lastStep = cluster.stepManifests.lastKey();
        IntStream.range(0, QUIET_OPERATIONS).forEach(_ -> advance(leader));
        Set<Long> used = new HashSet<>();
        cluster.checkpointManifests.values().forEach(one -> used.addAll(one.files()));
        if (cluster.stepManifests.lastKey() != lastStep
                || cluster.checkpointManifests.size() != 2
                || !cluster.checkpointData.equals(used)
                || cluster.changelogBegin != cluster.end()) {
            throw new IllegalStateException("the backup of an idle cluster does not settle");
        }
        return new Outcome(checkpoints.size(), crashes, pauses, cluster.damaged.size());
    }

    private void disturb() {
        int choice = random.nextInt(200);
        if (choice < 60) {
            cluster.append(random.nextLong());
        } else if (choice < 100) {
            cluster.folded = random.nextInt(cluster.folded, cluster.end() + 1);
        } else if (choice < 103) {
            leader = new ModelLeader(cluster, SCHEDULE, defect);
            crashes++;
        } else if (choice < 105) {
            if (former.size() == FORMER_LEADERS_MAX) {
                former.remove(random.nextInt(former.size()));
            }
            former.add(leader);
            leader = new ModelLeader(cluster, SCHEDULE, defect);
            pauses++;
        } else if (choice < 109 && !former.isEmpty()) {
            ModelLeader awake = former.get(random.nextInt(former.size()));
            IntStream.range(0, random.nextInt(1, 20)).forEach(_ -> advance(awake));
        } else if (choice == 109) {
            // Two checkpoints protect against the damage of one.
            List<Long> newest = cluster.newestTwo();
            if (newest.size() == 2 && newest.stream().allMatch(cluster::isIntact)) {
                cluster.damaged.add(newest.get(random.nextInt(2)));
            }
        }
    }

    private void advance(ModelLeader one) {
        cluster.nowMs += OPERATION_MS;
        one.advance();
        checkpoints.addAll(cluster.checkpointManifests.keySet());
        Optional<String> violation = cluster.violation();
        if (violation.isPresent()) {
            throw new IllegalStateException(
                    "checkpoints at " + cluster.nowMs + " ms: " + violation.get());
        }
    }
}
