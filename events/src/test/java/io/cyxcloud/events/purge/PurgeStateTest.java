package io.cyxcloud.events.purge;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.purge.PurgeEvent.InstanceForgotten;
import io.cyxcloud.events.purge.PurgeEvent.InstanceReported;
import io.cyxcloud.events.purge.PurgeEvent.PurgeFinished;
import io.cyxcloud.events.purge.PurgeEvent.PurgeRequested;
import io.cyxcloud.events.purge.PurgeEvent.StorePurgeRequested;
import java.util.List;
import org.junit.jupiter.api.Test;

class PurgeStateTest {
    private PurgeState state = PurgeState.INITIAL;
    private long offset;

    @Test
    void aRequestDuringAPurgeNeedsAnotherPurge() {
        long first = apply(new PurgeRequested("a"));
        long second = apply(new PurgeRequested("b"));
        apply(new PurgeFinished(first, 1));
        assertThat(state.isRequested()).isTrue();

        apply(new PurgeFinished(second, 0));
        apply(new PurgeFinished(first, 1)); // from a leader that was paused
        assertThat(state.isRequested()).isFalse();
    }

    @Test
    void anInstanceIsAwaitedUntilItPurgesIsReplacedOrIsForgotten() {
        for (String name : List.of("purges", "moves", "wiped", "down")) {
            apply(new InstanceReported(name, name, -1, 0, ""));
        }
        long request = apply(new StorePurgeRequested());
        apply(new InstanceReported("purges", "purges", request, 0, ""));
        apply(new InstanceReported("other port", "moves", request, 0, ""));
        apply(new InstanceReported("wiped", "new directory", request, 0, ""));
        assertThat(state.unpurged(request))
                .extracting(InstanceReported::name)
                .containsExactly("down");

        apply(new InstanceForgotten("down"));
        assertThat(state.unpurged(request)).isEmpty();
        assertThat(state.unpurged(apply(new StorePurgeRequested())))
                .extracting(InstanceReported::name)
                .containsExactly("other port", "purges", "wiped");
    }

    private long apply(PurgeEvent event) {
        state = state.apply(offset, event);
        return offset++;
    }
}
