package io.cyxcloud.placement.endoffsets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.query.LocalBrokers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests against three fake brokers that lead four partitions. */
class KafkaEndOffsetsTest {
    private static final String TOPIC = Topics.OBJECT_COMMANDS.name();
    private static final Duration SOON = Duration.ofSeconds(5);

    private final Set<Integer> dead = ConcurrentHashMap.newKeySet();
    private final AtomicIntegerArray leaders = new AtomicIntegerArray(new int[] {1, 2, 3, 1});

    /** The last entry is broker 2 at a different address. */
    private final List<ScriptedBroker> brokers =
            IntStream.of(1, 2, 3, 2).mapToObj(ScriptedBroker::new).toList();

    private volatile Node[] replicas = new Node[0];

    private volatile OptionalLong localEnd = OptionalLong.empty();
    private volatile Set<Integer> localWitnesses = Set.of();
    private final KafkaEndOffsets endOffsets =
            new KafkaEndOffsets(KafkaAccess.of("none:1"), new Local(), new Brokers());

    private final class Brokers extends MockConsumer<byte[], byte[]> {
        Brokers() {
            super("earliest");
        }

        @Override
        public Map<String, List<PartitionInfo>> listTopics(Duration within) {
            if (dead.size() == 3) {
                throw new TimeoutException("no broker");
            }
            return Map.of(
                    TOPIC,
                    IntStream.range(0, 4)
                            .mapToObj(p ->
                                    new PartitionInfo(
                                            TOPIC,
                                            p,
                                            broker(leaders.get(p)).node(),
                                            replicasOf(p),
                                            new Node[0]))
                            .toList());
        }
    }

    private final class Local implements LocalBrokers {
        @Override
        public OptionalLong endOffset(int broker, TopicPartition partition, int epoch) {
            return broker == 1 ? localEnd : OptionalLong.empty();
        }

        @Override
        public boolean confirms(int broker, TopicPartition partition, int epoch) {
            return localWitnesses.contains(broker);
        }
    }

    @AfterEach
    void stop() throws IOException {
        endOffsets.close();
        for (ScriptedBroker broker : brokers) {
            broker.close();
        }
    }

    private ScriptedBroker broker(int number) {
        return brokers.get(number - 1);
    }

    /** Unless a test sets the replicas, a partition has only its leader. */
    private Node[] replicasOf(int partition) {
        return replicas.length > 0 ? replicas : new Node[] {broker(leaders.get(partition)).node()};
    }

    private CompletableFuture<Long> end(int partition) {
        return endOffsets.endOffset(Topics.OBJECT_COMMANDS, partition);
    }

    @Test
    void unresponsiveBrokerDelaysOnlyItsOwnPartitions() {
        for (int partition = 0; partition < 4; partition++) {
            awaitEnd(partition, 100 + partition);
        }
        broker(2).stopResponding();
        CompletableFuture<Long> stalled = end(1);
        for (int i = 0; i < 50; i++) {
            assertThat(end(0)).succeedsWithin(SOON).isEqualTo(100L);
            assertThat(end(2)).succeedsWithin(SOON).isEqualTo(102L);
            assertThat(end(3)).succeedsWithin(SOON).isEqualTo(103L);
        }
        assertThat(stalled).isNotDone();
        assertThat(endOffsets.timeSinceLastResponse()).isLessThan(SOON);
    }

    @Test
    void fetchesFromNewLeaderAfterLeaderFailure() {
        awaitEnd(1, 101);
        broker(2).stopResponding();
        CompletableFuture<Long> stalled = end(1);
        assertThat(stalled).failsWithin(SOON);

        leaders.set(1, 3);

        awaitEnd(1, 101);
    }

    @Test
    void followsBrokerToNewAddress() {
        awaitEnd(1, 101);
        broker(4).end = 200;

        leaders.set(1, 4);

        awaitEnd(1, 201);
    }

    @Test
    void rejectsDeposedLeaderDespiteStaleMetadata() {
        awaitEnd(1, 101);
        broker(3).leaderEpoch = 2;
        leaders.set(1, 3);
        await("the new leader is probed without any reader")
                .atMost(SOON)
                .until(() -> broker(3).requestCount.get() > 0);

        leaders.set(1, 2);

        await().atMost(SOON)
                .untilAsserted(() ->
                        assertThat(end(1))
                                .failsWithin(SOON)
                                .withThrowableThat()
                                .withMessageContaining("no longer leads"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rejectsLeaderAsSoonAsItsFollowersHaveAnother(boolean isLocal) {
        localEnd = isLocal ? OptionalLong.of(500) : OptionalLong.empty();
        useThreeReplicas();
        awaitEnd(0, isLocal ? 500 : 100);

        // Neither the old leader nor this client's metadata learns of the election.
        broker(2).leaderEpoch = 2;
        broker(3).leaderEpoch = 2;

        assertUnconfirmed();
    }

    @Test
    void oneFollowerIsEnoughWhileItHasAReplica() {
        useThreeReplicas();
        broker(2).stopResponding();
        awaitEnd(0, 100);

        broker(3).error = Errors.NOT_LEADER_OR_FOLLOWER;

        assertUnconfirmed();
    }

    @Test
    void localFollowerConfirmsWithoutARequest() {
        useThreeReplicas();
        localWitnesses = Set.of(3);
        awaitEnd(0, 100);
        assertThat(broker(2).requestCount).hasValue(0);
        assertThat(broker(3).requestCount).hasValue(0);
    }

    @Test
    void newClientCanBootstrapFromFollowersButSkipsFencedBrokers() {
        IntStream.range(0, 4).forEach(partition -> leaders.set(partition, 1));
        Node leader = broker(1).node();
        Node follower = broker(2).node();
        replicas = new Node[] {leader, follower, new Node(3, "", -1)};

        await().atMost(SOON)
                .untilAsserted(() ->
                        assertThat(endOffsets.liveBrokers().bootstrapServers().split(",", -1))
                                .containsExactlyInAnyOrder(
                                        leader.host() + ":" + leader.port(),
                                        follower.host() + ":" + follower.port()));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void stopsTheThreadOfABrokerThatLeftTheLog(int leader) {
        leaders.set(0, leader);
        useThreeReplicas();
        awaitEnd(0, 100);
        assertThat(threadNames()).contains("log-ends-3");

        leaders.set(0, 1);
        replicas = new Node[] {broker(1).node()};
        await().atMost(SOON).until(() -> !threadNames().contains("log-ends-3"));
        assertThat(threadNames()).contains("log-ends-1");
    }

    private static List<String> threadNames() {
        return Thread.getAllStackTraces().keySet().stream().map(Thread::getName).toList();
    }

    private void useThreeReplicas() {
        replicas = new Node[] {broker(1).node(), broker(2).node(), broker(3).node()};
    }

    private void assertUnconfirmed() {
        assertThat(end(0))
                .failsWithin(SOON)
                .withThrowableThat()
                .withMessageContaining("confirm its leader");
    }

    /**
     * Retries, because leaders are refreshed only once per second and the old leader may get
     * another request. In a cold JVM, the first request may also time out.
     */
    private void awaitEnd(int partition, long expected) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(
                        () -> assertThat(end(partition)).succeedsWithin(SOON).isEqualTo(expected));
    }

    @Test
    void tracksBrokerLivenessWhileIdle() {
        dead.addAll(Set.of(1, 2, 3));
        await().atMost(SOON).until(() -> endOffsets.timeSinceLastResponse().toMillis() > 1_600);
        assertThat(end(0)).failsWithin(SOON);
        dead.clear();
        await().atMost(SOON).until(() -> endOffsets.timeSinceLastResponse().toMillis() < 500);
    }
}
