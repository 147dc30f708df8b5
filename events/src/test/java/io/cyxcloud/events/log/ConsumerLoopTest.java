package io.cyxcloud.events.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.topic.Topics;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Runs Kafka's consumer against a scripted coordinator. Each heartbeat takes a simulated second.
 */
class ConsumerLoopTest {
    /** Far below the five minutes that the consumer itself waits for its coordinator. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(60);

    private final AtomicLong nowNs = new AtomicLong();
    private final AtomicInteger consumerCount = new AtomicInteger();
    private final AtomicInteger joinCount = new AtomicInteger();
    private final AtomicBoolean failOnce = new AtomicBoolean();
    private final ScriptedCoordinator coordinator;
    private final ConsumerLoop loop;

    ConsumerLoopTest() throws IOException {
        coordinator = new ScriptedCoordinator(this::advanceOneSecond);
        KafkaAccess kafka = coordinator.access();
        loop =
                new ConsumerLoop(
                        "test",
                        List.of(Topics.HEARTBEATS),
                        () ->
                                kafka.groupConsumer(
                                        ScriptedCoordinator.GROUP,
                                        Map.of("heartbeat.interval.ms", 10)),
                        _ -> new CountingHandler(),
                        nowNs::get);
    }

    @AfterEach
    void stop() throws IOException {
        loop.close();
        coordinator.close();
    }

    @Test
    void rejoinsWhenCoordinatorFreezesDuringRebalance() {
        await().atMost(WAIT_MAX).until(() -> joinCount.get() == 1);

        coordinator.freezeInRebalance();
        assertThat(coordinator.frozen).succeedsWithin(WAIT_MAX);

        await().atMost(WAIT_MAX)
                .until(() -> {
                    advanceOneSecond();
                    return joinCount.get() > 1;
                });
    }

    @Test
    void keepsMemberWithoutPartitions() {
        await().atMost(WAIT_MAX).until(() -> nowNs.get() > 3 * ConsumerLoop.JOIN_TIMEOUT.toNanos());

        assertThat(consumerCount).hasValue(1);
    }

    @Test
    void restartsAfterHandlerFailure() {
        await().atMost(WAIT_MAX).until(() -> joinCount.get() == 1);

        failOnce.set(true);

        await().atMost(WAIT_MAX).until(() -> joinCount.get() > 1);
        assertThat(consumerCount).hasValue(2);
    }

    private void advanceOneSecond() {
        nowNs.addAndGet(Duration.ofSeconds(1).toNanos());
    }

    private final class CountingHandler implements ConsumerLoop.Handler {
        CountingHandler() {
            consumerCount.incrementAndGet();
        }

        @Override
        public void onRecords(ConsumerRecords<byte[], byte[]> records) throws IOException {
            if (failOnce.getAndSet(false)) {
                throw new IOException("injected failure");
            }
        }

        @Override
        public void onAssigned() {
            joinCount.incrementAndGet();
        }
    }
}
