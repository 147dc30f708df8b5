package io.cyxcloud.backup.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.testkit.RecordCopy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class CheckpointClientTest {
    @Test
    void probesOnlyAfterTenPollsWithoutAStatus() throws Exception {
        CheckpointStatus done = RecordCopy.with(CheckpointStatus.NONE, "requestsDoneBefore", 1L);
        var statuses = Map.of(9, List.of(CheckpointStatus.NONE), 35, List.of(done));
        AtomicInteger polls = new AtomicInteger();
        List<Integer> probed = new ArrayList<>();

        CheckpointStatus result =
                CheckpointClient.follow(
                        () -> statuses.getOrDefault(polls.incrementAndGet(), List.of()),
                        0,
                        Duration.ofDays(1),
                        _ -> {},
                        () -> probed.add(polls.get()));

        assertThat(result).isEqualTo(done);
        assertThat(probed).containsExactly(19, 29);
    }
}
