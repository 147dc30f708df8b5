package io.cyxcloud.backup.purge;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.backup.checkpoint.CheckpointLeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PassQueueTest {
    private record Waiting(long requestOffset, List<Long> erased) implements PassQueue.Pass {
        @Override
        public Optional<String> erase(CheckpointLeader leader) {
            erased.add(requestOffset);
            return Optional.empty();
        }

        @Override
        public Optional<String> finish(CheckpointLeader leader) {
            return Optional.of("pass " + requestOffset);
        }

        @Override
        public boolean missesPurges(Duration ageMin) {
            return false;
        }

        @Override
        public void close() {}
    }

    @Test
    @SuppressWarnings("NullAway") // these passes ignore their context
    void eachLaterRequestIsErasedOnceWhileTheFirstPassWaits() throws Exception {
        List<Long> erased = new ArrayList<>();
        var queue = new PassQueue(new Waiting(0, erased), Duration.ofDays(1));
        for (int turn = 0; turn < 9; turn++) {
            long request = turn / 3;
            assertThat(
                            queue.advance(
                                    null,
                                    request,
                                    () -> new Waiting(request, erased),
                                    turn * PassQueue.TURN_NS))
                    .contains("pass 0");
        }
        assertThat(erased).containsExactly(0L, 1L, 2L);
        assertThat(queue.rest()).extracting(PassQueue::requestOffset).isEqualTo(2L);
    }
}
