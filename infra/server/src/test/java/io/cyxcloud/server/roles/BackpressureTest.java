package io.cyxcloud.server.roles;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.jobs.replication.ReplicationProgress;
import io.cyxcloud.jobs.replication.ReplicationProgress.State;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class BackpressureTest {
    private static final long GIB = 1L << 30;

    private final Backpressure backpressure = new Backpressure();

    @Test
    void slowCheckpointsDelayWritesUpToABound() {
        assertThat(delayMs(log(6 * GIB, 4 * GIB, ""), 1)).isEqualTo(250);
        assertThat(delayMs(log(99 * GIB, 4 * GIB, ""), 1)).isEqualTo(1_000);
        assertThat(delayMs(log(4 * GIB, 4 * GIB, ""), 1)).isZero();
    }

    @Test
    void anOutageAnAbsentLeaderOrATinyRetentionDelaysNothing() {
        assertThat(delayMs(log(99 * GIB, 4 * GIB, "too few disks"), 1)).isZero();
        assertThat(delayMs(log(99 * GIB, 4 * GIB, ""), 4_000_000)).isZero();
        assertThat(delayMs(log(GIB, 1, ""), 1)).isZero();
    }

    @Test
    void aGrowingQueueDelaysItsBucketUnlessReplicationIsHeldBack() {
        assertThat(delayMs(0, State.COMPARED, 0, "")).isZero();
        assertThat(delayMs(1_500_000, State.COMPARED, 0, "")).isEqualTo(250);
        assertThat(backpressure.onWrite("other")).isZero();
        assertThat(delayMs(3_000_000, State.COMPARED, 0, "unreachable")).isZero();
        assertThat(delayMs(5_000_000, State.COMPARED, 0, "")).as("after the outage").isZero();
        assertThat(delayMs(7_000_000, State.COMPARED, 1, "")).as("throttled").isZero();
        assertThat(delayMs(7_000_000, State.COMPARED, 0, "")).isZero();
        assertThat(delayMs(9_000_000, State.PAUSED, 0, "")).isZero();
    }

    @Test
    void pollsAfterAThousandWritesAndWhileItDelays() {
        CheckpointStatus behind = log(8 * GIB, 4 * GIB, "");
        assertThat(pollAfter(999, () -> behind)).as("not read").isZero();
        assertThat(pollAfter(0, () -> behind)).isEqualTo(1_000);
        assertThat(pollAfter(0, () -> log(0, 4 * GIB, ""))).isZero();
        assertThat(pollAfter(0, () -> behind)).as("idle again").isZero();
    }

    @Test
    void aFailedPollEndsTheDelayButNotThePolling() {
        CheckpointStatus behind = log(8 * GIB, 4 * GIB, "");
        Supplier<CheckpointStatus> failing =
                () -> {
                    throw new IllegalStateException("no broker");
                };
        assertThat(pollAfter(1_000, () -> behind)).isEqualTo(1_000);
        assertThat(pollAfter(0, failing)).isZero();
        assertThat(pollAfter(1_000, () -> behind)).isEqualTo(1_000);
    }

    /** Returns the delay in ms of one more write. */
    private long pollAfter(int writeCount, Supplier<CheckpointStatus> log) {
        for (int i = 0; i < writeCount; i++) {
            backpressure.onWrite("photos");
        }
        backpressure.poll(log, List::of, 1);
        return backpressure.onWrite("photos").toMillis();
    }

    private long delayMs(long pending, State state, long rate, String problem) {
        return delayMs(
                CheckpointStatus.NONE,
                1,
                new ReplicationProgress(
                        "photos", "", "", state, 0, pending, 0, 0, 0, List.of(), 0, rate, problem,
                        1));
    }

    private long delayMs(CheckpointStatus log, long nowMs, ReplicationProgress... replications) {
        backpressure.update(log, List.of(replications), nowMs);
        return backpressure.onWrite("photos").toMillis();
    }

    private static CheckpointStatus log(long uncovered, long retention, String failure) {
        return new CheckpointStatus(
                1, "", 0, 0, 0, 0, 0, 0, 0, retention, 0, failure, 0, 0, uncovered);
    }
}
