package io.cyxcloud.backup.purge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.purge.PurgeEvent.PurgeWaiting;
import io.cyxcloud.events.purge.PurgeState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class PurgeTaskTest {
    @Test
    @SuppressWarnings("NullAway") // the task stops before it needs the missing parts
    void aRequestedPassBeginsOnlyAfterAGrowth() throws Exception {
        List<PurgeWaiting> waits = new ArrayList<>();
        Supplier<PurgeContext> contexts =
                () -> {
                    throw new IllegalStateException("began");
                };
        var task = new PurgeTask(Duration.ofDays(1), contexts, waits::add, null);
        var requested = new PurgeState(0, -1, -1, "", List.of(), -1, "");

        task.advance(null, requested, true);
        assertThat(waits).containsExactly(new PurgeWaiting("the growth of the partition count"));
        assertThatThrownBy(() -> task.advance(null, requested, false)).hasMessage("began");
    }
}
