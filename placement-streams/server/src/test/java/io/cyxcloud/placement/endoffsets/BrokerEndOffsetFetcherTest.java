package io.cyxcloud.placement.endoffsets;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.apache.kafka.common.network.PlaintextChannelBuilder;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BrokerEndOffsetFetcherTest {
    private static final Duration SOON = Duration.ofSeconds(10);

    private final ScriptedBroker broker = new ScriptedBroker(1);
    private volatile List<InetAddress> addresses = List.of(InetAddress.getLoopbackAddress());
    private final BrokerEndOffsetFetcher fetcher =
            new BrokerEndOffsetFetcher(
                    broker.node(),
                    BrokerEndOffsetFetcher.Role.LEADER,
                    _ -> addresses.toArray(InetAddress[]::new),
                    plaintext(),
                    new ConcurrentHashMap<>());

    private static PlaintextChannelBuilder plaintext() {
        PlaintextChannelBuilder channels = new PlaintextChannelBuilder(null);
        channels.configure(Map.of());
        return channels;
    }

    @AfterEach
    void stop() throws IOException {
        fetcher.close();
        broker.close();
    }

    private CompletableFuture<Long> end(int partition) {
        return fetcher.end(new TopicPartition("topic-" + partition % 2, partition));
    }

    @Test
    void callersDuringInFlightRequestShareTheNextRequest() {
        CompletableFuture<List<CompletableFuture<Long>>> meanwhile = new CompletableFuture<>();
        broker.responseFilter =
                frame -> {
                    if (!meanwhile.isDone()) {
                        broker.end = 200;
                        meanwhile.complete(
                                IntStream.range(0, 100).mapToObj(i -> end(i % 4)).toList());
                    }
                    return frame;
                };

        assertThat(end(0)).succeedsWithin(SOON).isEqualTo(100L);

        for (int i = 0; i < 100; i++) {
            assertThat(meanwhile.join().get(i)).succeedsWithin(SOON).isEqualTo(200L + i % 4);
        }
        assertThat(broker.requestCount).hasValue(2);
    }

    @Test
    void triesNextAddressAfterBackoff() {
        addresses = List.of(InetAddress.ofLiteral("127.0.0.2"), InetAddress.getLoopbackAddress());
        long startNs = System.nanoTime();
        assertThat(end(0)).failsWithin(SOON);
        assertThat(end(0)).succeedsWithin(SOON).isEqualTo(100L);
        assertThat(Duration.ofNanos(System.nanoTime() - startNs))
                .isGreaterThan(BrokerEndOffsetFetcher.RECONNECT_AFTER);
    }

    @Test
    void failsWhileNewLeaderHasNoEndOffset() {
        broker.error = Errors.OFFSET_NOT_AVAILABLE;
        assertThat(end(0))
                .failsWithin(SOON)
                .withThrowableThat()
                .withCauseInstanceOf(OffsetNotAvailableException.class);
    }

    @Test
    void failsOnMalformedResponseAndRecovers() {
        List<UnaryOperator<byte[]>> damages =
                List.of(
                        frame ->
                                ByteBuffer.wrap(frame)
                                        .putInt(0, Integer.MAX_VALUE)
                                        .array(), // Wrong size.
                        frame -> ByteBuffer.wrap(frame).putInt(0, 9).array(),
                        frame ->
                                ByteBuffer.wrap(frame)
                                        .putInt(4, 4711)
                                        .array(), // Wrong correlation id.
                        frame -> Arrays.copyOf(frame, frame.length - 1));
        for (UnaryOperator<byte[]> damage : damages) {
            broker.responseFilter = damage;
            assertThat(end(0))
                    .failsWithin(SOON)
                    .withThrowableThat()
                    .withCauseInstanceOf(IOException.class);

            broker.responseFilter = frame -> frame;
            assertThat(end(1)).succeedsWithin(SOON).isEqualTo(101L);
        }
    }
}
