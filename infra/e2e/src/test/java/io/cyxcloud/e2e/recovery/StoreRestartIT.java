package io.cyxcloud.e2e.recovery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.StreamsClients;
import io.cyxcloud.placement.integrity.DerivedTopics;
import io.cyxcloud.placement.integrity.FoldClients;
import io.cyxcloud.placement.runtime.LogEvidence;
import io.cyxcloud.placement.store.BoundedRocksDb;
import io.cyxcloud.placement.store.CheckpointSource;
import io.cyxcloud.placement.store.live.KafkaChangelogs;
import io.cyxcloud.placement.store.live.LiveStores;
import io.cyxcloud.placement.store.live.StoreSettings;
import io.cyxcloud.testkit.cluster.SharedBroker;
import io.cyxcloud.testkit.cluster.TestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.processor.StateRestoreListener;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.ProcessorSupplier;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the metadata's stores under Kafka Streams, with a fold that copies its input. It covers the
 * behaviour of Kafka Streams that they rely on: restarts, standbys and truncated changelogs.
 */
@ExtendWith(SharedBroker.class)
@SuppressWarnings("NullAway.Init") // start() sets the fields
class StoreRestartIT {
    private static final String APPLICATION = "cyx-store-test";
    private static final String INPUT = "cyx.store-test";
    private static final String OUTPUT = "cyx.store-test-output";
    private static final String STORE = "rows";
    private static final TopicPartition CHANGELOG =
            new TopicPartition(DerivedTopics.changelog(APPLICATION, STORE), 0);

    private final Map<String, String> expected = new TreeMap<>();
    private final LogEvidence evidence = new LogEvidence();
    private final List<Instance> instances = new ArrayList<>();
    @TempDir private Path directory;
    private KafkaAccess kafka;
    private Admin admin;
    private KafkaProducer<String, String> producer;
    private volatile CheckpointSource checkpoints = StoreRestartIT::disksDown;
    private volatile boolean failsNextWrite;
    private volatile boolean forwardsNextWrite;
    private int transactionMs = 10_000;

    @BeforeEach
    void start(TestBroker broker) throws Exception {
        kafka = broker.access();
        admin = Admin.create(kafka.with(Map.of()));
        admin.createTopics(List.of(new NewTopic(INPUT, 1, (short) 1))).all().get();
        producer =
                new KafkaProducer<>(
                        kafka.with(Map.of()), new StringSerializer(), new StringSerializer());
    }

    @AfterEach
    void stop() throws Exception {
        List.copyOf(instances).forEach(Instance::close);
        producer.close();
        admin.deleteTopics(List.of(INPUT, CHANGELOG.topic())).all().get();
        admin.close();
    }

    @Test
    void storesContinueFromSnapshotsAndCheckpoints() throws Exception {
        Instance first = new Instance("first");
        for (int i = 0; i < 500; i++) {
            write("key-" + i, "value");
        }
        write("erased", "a secret");
        first.awaitRows();
        first.stores.purge(); // takes a snapshot

        // A failed thread closes its task uncleanly, after which Kafka Streams wipes its directory.
        first.restoredCount.set(0);
        failsNextWrite = true;
        write("after", "the failure");
        first.awaitRows();
        assertThat(first.restoredCount)
                .as("records restored after the failure")
                .hasValueLessThan(2);

        // A timeout is reported as fencing, from which an owner without a successor recovers.
        requireTimeoutToFence();
        List<String> producers =
                admin.listTransactions().all().get().stream()
                        .map(TransactionListing::transactionalId)
                        .filter(id -> id.startsWith(APPLICATION))
                        .toList();
        assertThat(producers).isNotEmpty();
        admin.fenceProducers(producers).all().get();
        write("fenced", "and written again");
        first.awaitRows();

        // Truncating the last commit marker must not make a current store need the disks.
        first.close();
        truncate();
        first = new Instance("first");
        first.awaitRows();

        // A standby without local state waits for a checkpoint, instead of starting empty.
        Instance second = new Instance("second");
        await("the standby to report its delay")
                .until(() -> second.stores.delay().orElse("").contains("the disks are down"));
        checkpoints = checkpoint();
        await("the standby to load the checkpoint").until(() -> second.holds("a secret"));

        write("erased", null);
        first.awaitRows();
        first.stores.purge();
        second.stores.purge();
        assertThat(first.holds("a secret")).isFalse();
        assertThat(second.holds("a secret")).isFalse();

        // The standby takes over with the rows that it has.
        checkpoints = StoreRestartIT::disksDown;
        first.close();
        second.awaitRows();
        write("last", "by the former standby");
        second.awaitRows();

        // A store that is behind the start of its changelog is replaced.
        second.close();
        truncate();
        checkpoints = checkpoint();
        transactionMs = 2_000;
        first = new Instance("first");
        first.awaitRows();
        requireStalledFlushToEnd(first);
        assertThat(evidence.finding()).isEmpty();
    }

    /** A producer retries for ever to deliver a record to a topic that it knew. */
    private void requireStalledFlushToEnd(Instance instance) throws Exception {
        admin.createTopics(List.of(new NewTopic(OUTPUT, 1, (short) 1))).all().get();
        forwardsNextWrite = true;
        write("forwarded", "and delivered");
        instance.awaitRows();

        admin.deleteTopics(List.of(OUTPUT)).all().get();
        await("the deletion").until(() -> !admin.listTopics().names().get().contains(OUTPUT));
        forwardsNextWrite = true;
        write("stalled", "and written again");
        instance.awaitRows();
    }

    private void requireTimeoutToFence() throws Exception {
        String id = "cyx-slow-commit";
        Map<String, Object> config = new HashMap<>();
        kafka.with(Map.of("transactional.id", id, "transaction.timeout.ms", 2_000))
                .forEach((key, value) -> config.put(key.toString(), value));
        try (var slow = new StreamsClients().getProducer(config)) {
            slow.initTransactions();
            slow.beginTransaction();
            var _ = slow.send(new ProducerRecord<>(INPUT, id.getBytes(UTF_8), new byte[1])).get();
            await("the timeout")
                    .until(
                            () ->
                                    admin.describeTransactions(List.of(id))
                                            .description(id)
                                            .get()
                                            .state(),
                            TransactionState.COMPLETE_ABORT::equals);
            assertThatThrownBy(slow::commitTransaction).isInstanceOf(ProducerFencedException.class);
        }
    }

    private void write(String key, @Nullable String value) {
        var _ = producer.send(new ProducerRecord<>(INPUT, key, value));
        if (value == null) {
            expected.remove(key);
        } else {
            expected.put(key, value);
        }
    }

    /** Returns the changelog's end, once all input is committed and its markers are written. */
    private long settledEnd() throws Exception {
        producer.flush();
        TopicPartition input = new TopicPartition(INPUT, 0);
        long inputEnd = end(input, IsolationLevel.READ_UNCOMMITTED);
        await("the input to be committed")
                .until(() -> {
                    var committed =
                            admin.listConsumerGroupOffsets(APPLICATION)
                                    .partitionsToOffsetAndMetadata()
                                    .get()
                                    .get(input);
                    return committed != null && committed.offset() == inputEnd;
                });
        return await("the commit marker")
                .until(
                        () -> end(CHANGELOG, IsolationLevel.READ_COMMITTED),
                        stable -> stable == end(CHANGELOG, IsolationLevel.READ_UNCOMMITTED));
    }

    private long end(TopicPartition partition, IsolationLevel isolation) {
        return admin.listOffsets(
                        Map.of(partition, OffsetSpec.latest()), new ListOffsetsOptions(isolation))
                .partitionResult(partition)
                .toCompletionStage()
                .toCompletableFuture()
                .join()
                .offset();
    }

    private void truncate() throws Exception {
        admin.deleteRecords(Map.of(CHANGELOG, RecordsToDelete.beforeOffset(settledEnd())))
                .all()
                .get();
    }

    private CheckpointSource checkpoint() throws Exception {
        var image = new Rows(settledEnd(), new TreeMap<>(expected));
        return (_, _) -> List.of(image);
    }

    private static List<CheckpointSource.Image> disksDown(String store, int partition)
            throws IOException {
        throw new IOException("the disks are down, so %s-%d waits".formatted(store, partition));
    }

    private static ConditionFactory await(String condition) {
        return Awaitility.await(condition).atMost(Duration.ofMinutes(2));
    }

    private record Rows(long changelogOffset, Map<String, String> rows)
            implements CheckpointSource.Image {
        @Override
        public void read(BiConsumer<byte[], byte[]> sink) {
            rows.forEach((key, value) -> sink.accept(key.getBytes(UTF_8), value.getBytes(UTF_8)));
        }
    }

    private final class Instance implements StateRestoreListener {
        final Path stateDir;
        final LiveStores stores;
        final KafkaStreams streams;
        final AtomicLong restoredCount = new AtomicLong();

        /** The content of the store while this instance runs the active task. */
        volatile Map<String, String> rows = Map.of();

        Instance(String name) throws IOException {
            stateDir = directory.resolve(name);
            stores =
                    new LiveStores(
                            new StoreSettings(
                                    stateDir,
                                    APPLICATION,
                                    _ -> CHANGELOG.topic(),
                                    Set.of(),
                                    BoundedRocksDb.BUDGET_BYTES_MIN,
                                    Duration.ofDays(1)),
                            new KafkaChangelogs(kafka),
                            (store, partition) -> checkpoints.images(store, partition),
                            evidence::report,
                            () -> false);
            streams =
                    new KafkaStreams(
                            topology(),
                            kafka.with(properties()),
                            new FoldClients(APPLICATION, evidence, stores, () -> kafka));
            streams.setGlobalStateRestoreListener(this);
            streams.setUncaughtExceptionHandler(_ -> StreamThreadExceptionResponse.REPLACE_THREAD);
            instances.add(this);
            stores.start();
            streams.start();
        }

        private Map<String, Object> properties() {
            Map<String, Object> properties = new HashMap<>();
            properties.put(StreamsConfig.APPLICATION_ID_CONFIG, APPLICATION);
            properties.put(StreamsConfig.STATE_DIR_CONFIG, stateDir.toString());
            properties.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, "exactly_once_v2");
            properties.put(StreamsConfig.NUM_STANDBY_REPLICAS_CONFIG, 1);
            properties.put(StreamsConfig.ACCEPTABLE_RECOVERY_LAG_CONFIG, 10L);
            properties.put("transaction.timeout.ms", transactionMs);
            properties.put("session.timeout.ms", 10_000);
            properties.put("heartbeat.interval.ms", 200);
            return properties;
        }

        private Topology topology() {
            ProcessorSupplier<String, String, String, String> copy = Copy::new;
            return new Topology()
                    .addSource("input", new StringDeserializer(), new StringDeserializer(), INPUT)
                    .addProcessor("copy", copy, "input")
                    .addSink(
                            "output",
                            OUTPUT,
                            new StringSerializer(),
                            new StringSerializer(),
                            "copy")
                    .addStateStore(
                            Stores.keyValueStoreBuilder(
                                            stores.supplier(STORE),
                                            Serdes.String(),
                                            Serdes.String())
                                    .withLoggingEnabled(Map.of("cleanup.policy", "delete")),
                            "copy");
        }

        void awaitRows() throws Exception {
            producer.flush();
            await("the rows of " + stateDir)
                    .untilAsserted(() -> assertThat(rows).isEqualTo(expected));
            var _ = settledEnd();
        }

        boolean holds(String text) {
            return await("a stable listing")
                    .ignoreExceptions()
                    .until(() -> filesContain(text), _ -> true);
        }

        private boolean filesContain(String text) throws IOException {
            try (Stream<Path> files = Files.walk(stateDir)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (Files.readString(file, ISO_8859_1).contains(text)) {
                        return true;
                    }
                }
            }
            return false;
        }

        void close() {
            instances.remove(this);
            streams.close(
                    CloseOptions.groupMembershipOperation(GroupMembershipOperation.LEAVE_GROUP));
            stores.close();
        }

        @Override
        public void onRestoreStart(TopicPartition changelog, String store, long start, long end) {}

        @Override
        public void onBatchRestored(TopicPartition changelog, String store, long last, long count) {
            restoredCount.addAndGet(count);
        }

        @Override
        public void onRestoreEnd(TopicPartition changelog, String store, long count) {}

        private final class Copy implements Processor<String, String, String, String> {
            private KeyValueStore<String, String> store;
            private ProcessorContext<String, String> context;

            @Override
            public void init(ProcessorContext<String, String> context) {
                this.context = context;
                store = context.getStateStore(STORE);
                publish();
            }

            @Override
            public void process(Record<String, String> record) {
                if (failsNextWrite) {
                    failsNextWrite = false;
                    store.put("aborted", "must not survive");
                    throw new IllegalStateException("a failure that the test injects");
                }
                if (forwardsNextWrite) {
                    forwardsNextWrite = false;
                    context.forward(record);
                }
                store.put(record.key(), record.value());
                publish();
            }

            private void publish() {
                Map<String, String> content = new TreeMap<>();
                try (var all = store.all()) {
                    all.forEachRemaining(row -> content.put(row.key, row.value));
                }
                rows = content;
            }
        }
    }
}
