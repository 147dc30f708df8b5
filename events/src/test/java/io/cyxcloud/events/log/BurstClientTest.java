package io.cyxcloud.events.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BurstClientTest {
    private final List<Integer> closed = new ArrayList<>();
    private final List<Runnable> timers = new ArrayList<>();
    private final BurstClient<Integer> client =
            new BurstClient<>(new AtomicInteger()::incrementAndGet, closed::add, timers::add);

    private int current() {
        return client.use(number -> number);
    }

    @Test
    void sharesOneClientUntilItIsIdle() {
        assertThat(List.of(current(), current())).containsExactly(1, 1);
        timers.removeFirst().run();
        assertThat(closed).as("it was used again").isEmpty();
        timers.removeFirst().run();
        assertThat(closed).containsExactly(1);
        assertThat(current()).isEqualTo(2);
    }

    @Test
    void replacesFailedClientAndClosesItAfterItsLastCall() {
        var _ =
                client.use(first -> {
                    assertThatIOException()
                            .isThrownBy(() ->
                                    client.use(_ -> {
                                        throw new IOException("timeout");
                                    }));
                    assertThat(timers).isEmpty();
                    assertThat(current()).isEqualTo(2);
                    return first;
                });
        timers.forEach(Runnable::run);
        assertThat(closed).containsExactlyInAnyOrder(1, 2);
    }
}
