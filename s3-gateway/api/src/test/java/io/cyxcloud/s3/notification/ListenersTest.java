package io.cyxcloud.s3.notification;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.notification.EventType;
import io.cyxcloud.events.value.SystemBucket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ListenersTest {
    private final MemoryFeed feed = new MemoryFeed();
    private final Listeners listeners = new Listeners();

    @BeforeEach
    void start() {
        listeners.readFrom(List.of(feed).iterator()::next); // A second feed would fail.
    }

    private void publish(String key, long offset) {
        feed.publish(EventType.OBJECT_CREATED_PUT, SystemBucket.ID, "b", key, offset);
    }

    @Test
    void deliversExactlyTheChangesOfLaterCommands() throws InterruptedException {
        try (var one = listeners.subscribe("a", _ -> true)) {
            LongStream.range(0, 100).forEach(offset -> publish("k", offset));
            var firstBatch = one.next(Duration.ZERO);
            assertThat(Stream.concat(firstBatch.stream(), one.next(Duration.ZERO).stream()))
                    .extracting(LoggedChange::sourceOffset)
                    .isEqualTo(LongStream.range(10, 100).boxed().toList());
        }
        assertThat(feed.stopped).isDone();
    }

    @Test
    void failsOnlyTheListenerThatFallsBehind() throws InterruptedException {
        try (var slow = listeners.subscribe("a", _ -> true);
                var other = listeners.subscribe("a", change -> change.key().equals("rare"))) {
            LongStream.range(0, Listeners.WINDOW_BYTES_MAX / 1_000).forEach(_ -> publish("k", 10));
            publish("rare", 10);
            assertThatThrownBy(() -> slow.next(Duration.ZERO)).hasMessageContaining("fell behind");
            assertThat(other.next(Duration.ZERO)).hasSize(1);
        }
    }

    @Test
    void failsWithTheFeed() {
        try (var one = listeners.subscribe("a", _ -> true)) {
            feed.stop();
            assertThatThrownBy(() -> one.next(Duration.ofMinutes(1)))
                    .hasMessageContaining("fell behind");
        }
    }

    @Test
    void limitsListenersPerCallerAndInAll() {
        List<Listeners.Subscription> open = new ArrayList<>();
        for (int i = 0; i < Listeners.COUNT_MAX; i++) {
            if (i == Listeners.PER_CALLER_MAX) {
                assertThatThrownBy(() -> listeners.subscribe("0", _ -> true))
                        .hasMessageContaining("Close one");
            }
            open.add(listeners.subscribe("" + i / Listeners.PER_CALLER_MAX, _ -> true));
        }
        assertThatThrownBy(() -> listeners.subscribe("new", _ -> true))
                .hasMessageContaining("Close one");
        open.forEach(Listeners.Subscription::close);
    }
}
