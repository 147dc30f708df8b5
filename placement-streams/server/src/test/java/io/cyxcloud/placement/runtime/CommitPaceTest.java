package io.cyxcloud.placement.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CommitPaceTest {

    private static final long INTERVAL_NS = CommitPace.INTERVAL_MIN.toNanos();

    private final CommitPace pace = new CommitPace(0);
    private final AtomicBoolean requested = new AtomicBoolean();
    private final Runnable request = this::requestCommit;

    @Test
    void waitsForAPauseBetweenObjectCommands() {
        pace.onChange(AggregateKind.CHUNKS, request, 0);
        pace.onChange(AggregateKind.OBJECTS, request, INTERVAL_NS);
        long pauseEndNs = INTERVAL_NS + CommitPace.PAUSE.toNanos();
        assertThat(commitsAt(pauseEndNs - 1)).isFalse();
        assertThat(commitsAt(pauseEndNs)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"BUCKETS", "IDENTITY", "MEMBERSHIP"})
    void urgentChangesWaitOnlyForTheInterval(AggregateKind kind) {
        pace.onChange(kind, request, 0);
        assertThat(commitsAt(INTERVAL_NS - 1)).isFalse();
        pace.onChange(AggregateKind.OBJECTS, request, INTERVAL_NS);
        assertThat(commitsAt(INTERVAL_NS)).isTrue();

        pace.onCommitted(INTERVAL_NS);
        pace.onChange(AggregateKind.OBJECTS, request, 2 * INTERVAL_NS);
        assertThat(commitsAt(2 * INTERVAL_NS)).isFalse();
    }

    @Test
    void aSlowCommitPostponesTheNextRequest() {
        long costNs = 5 * INTERVAL_NS;
        pace.onChange(AggregateKind.BUCKETS, request, 0);
        pace.onCommitted(costNs);

        pace.onChange(AggregateKind.BUCKETS, request, costNs);
        long dueNs = costNs + CommitPace.COST_FACTOR * costNs;
        assertThat(commitsAt(dueNs - 1)).isFalse();
        assertThat(commitsAt(dueNs)).isTrue();
    }

    @Test
    void neverCallsAClosedTask() {
        pace.onChange(AggregateKind.BUCKETS, request, 0);
        pace.cancel(request);
        assertThat(commitsAt(INTERVAL_NS)).isFalse();
    }

    private void requestCommit() {
        requested.set(true);
    }

    private boolean commitsAt(long nowNs) {
        pace.onPoll(nowNs);
        return requested.getAndSet(false);
    }
}
