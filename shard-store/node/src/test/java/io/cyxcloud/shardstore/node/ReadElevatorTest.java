package io.cyxcloud.shardstore.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.TestShards;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

final class ReadElevatorTest {
    private static final int QUEUED_MAX = 4;
    private static final int UNREADABLE = 99;

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<Integer> served = new ArrayList<>();
    private final ReadElevator elevator =
            new ReadElevator(this::enqueue, ReadElevatorTest::position);

    @Test
    void laterReadsWaitForTheNextSweep() {
        List.of(7, 3, 5).forEach(this::read);
        serve(1);
        List.of(4, 1).forEach(this::read);
        serve(4);

        assertThat(served).containsExactly(3, 5, 7, 1, 4);
    }

    @Test
    void aRejectedReadNeverRunsAndAFailedLookupLosesNone() {
        List.of(4, UNREADABLE, 3, 2).forEach(this::read);
        assertThatThrownBy(() -> read(1)).isInstanceOf(RejectedExecutionException.class);
        serve(QUEUED_MAX);

        assertThat(served).containsExactly(UNREADABLE, 2, 3, 4);
    }

    private void read(int segment) {
        elevator.execute(TestShards.id(segment), () -> served.add(segment));
    }

    private void serve(int count) {
        for (int i = 0; i < count; i++) {
            tasks.remove().run();
        }
    }

    private void enqueue(Runnable task) {
        if (tasks.size() == QUEUED_MAX) {
            throw new RejectedExecutionException();
        }
        tasks.add(task);
    }

    private static LogPoint position(ShardId shard) {
        if (shard.chunk().index() == UNREADABLE) {
            throw new IllegalStateException("damaged index");
        }
        return new LogPoint(shard.chunk().index(), 0);
    }
}
