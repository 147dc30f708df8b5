package io.cyxcloud.placement.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.placement.model.MapStore;
import io.cyxcloud.testkit.Seeds;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CoalescingStoreTest {
    private static final int KEYS = 20;

    private final MapStore delegate = new MapStore();
    private final CoalescingStore store = new CoalescingStore(delegate);

    private static byte[] bytes(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private static int number(byte @Nullable [] bytes) {
        return bytes == null ? -1 : ByteBuffer.wrap(bytes).getInt();
    }

    private static Bytes key(int number) {
        return Bytes.wrap(bytes(number));
    }

    private static List<String> rows(KeyValueIterator<Bytes, byte[]> scan) {
        List<String> rows = new ArrayList<>();
        scan.forEachRemaining(row -> rows.add(row.key + "=" + number(row.value)));
        return rows;
    }

    @Test
    void behavesLikePlainStoreAndFlushesOnCommit() {
        long seed = Seeds.next();
        String hint = "-Dseed=" + seed;
        Random random = new Random(seed);
        MapStore model = new MapStore();
        for (int step = 0; step < 20_000; step++) {
            int at = random.nextInt(KEYS);
            Bytes key = key(at);
            Bytes to = key(at + random.nextInt(KEYS));
            switch (random.nextInt(10)) {
                case 0 -> assertThat(store.delete(key)).as(hint).isEqualTo(model.delete(key));
                case 1 -> assertThat(store.get(key)).as(hint).isEqualTo(model.get(key));
                case 2 ->
                        assertThat(rows(store.range(key, to)))
                                .as(hint)
                                .isEqualTo(rows(model.range(key, to)));
                case 3 ->
                        assertThat(rows(store.reverseRange(key, to)))
                                .as(hint)
                                .isEqualTo(rows(model.reverseRange(key, to)));
                default -> {
                    store.put(key, bytes(step));
                    model.put(key, bytes(step));
                }
            }
            if (random.nextInt(100) == 0) {
                var started = store.all();
                store.flushCache();
                assertThat(rows(started)).as(hint).isEqualTo(rows(model.all()));
                assertThat(delegate.dump()).as(hint).isEqualTo(model.dump());
            }
        }
    }

    @Test
    void concurrentReadersNeverSeeStaleValues() {
        AtomicInteger written = new AtomicInteger();
        store.put(key(0), bytes(0));
        var writing =
                CompletableFuture.runAsync(() -> {
                    for (int value = 1; value < 500_000; value++) {
                        store.put(key(0), bytes(value));
                        written.set(value);
                        if (value % 3 == 0) {
                            store.flushCache();
                        }
                    }
                });
        do {
            int before = written.get();
            assertThat(number(store.get(key(0)))).isGreaterThanOrEqualTo(before);
            before = written.get();
            assertThat(number(store.range(key(0), key(0)).next().value))
                    .isGreaterThanOrEqualTo(before);
        } while (!writing.isDone());
        assertThat(writing).isCompleted();
    }

    @Test
    void theFirstTaskOfACommitFlushesTheOthers() {
        store.put(key(0), bytes(1));
        store.put(key(0), bytes(2));
        new CoalescingStore(new MapStore()).flushCache();
        assertThat(number(delegate.get(key(0)))).isEqualTo(2);
    }

    @Test
    void flushesWhenBufferExceedsLimit() {
        for (int i = 0; i < 2; i++) {
            store.put(key(i), bytes(0));
            store.put(key(i), new byte[CoalescingStore.BYTES_MAX / 2]);
        }
        assertThat(delegate.get(key(0))).hasSize(CoalescingStore.BYTES_MAX / 2);
    }

    @Test
    void discardsBufferedValuesOfAbortedTransaction() {
        store.put(key(0), bytes(1));
        store.put(key(0), bytes(2));

        store.close();
        store.flushCache();

        assertThat(number(store.get(key(0)))).isEqualTo(1);
    }

    /** This relies on an internal Kafka Streams interface, so a Kafka upgrade may break it. */
    @Test
    void kafkaStreamsLogsTheFirstAndTheLastValueOfEachTransaction(@TempDir Path stateDir) {
        var onDisk =
                Stores.keyValueStoreBuilder(
                        Stores.persistentKeyValueStore("rows"), Serdes.Bytes(), Serdes.ByteArray());
        Topology topology =
                new Topology()
                        .addSource("in", new IntegerDeserializer(), new IntegerDeserializer(), "in")
                        .addProcessor("counting", Counting::new, "in")
                        .addStateStore(new CoalescingStore.Builder(onDisk), "counting");
        Properties properties = new Properties();
        properties.put(StreamsConfig.APPLICATION_ID_CONFIG, "test");
        properties.put(StreamsConfig.STATE_DIR_CONFIG, stateDir.toString());
        properties.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
        try (TopologyTestDriver driver = new TopologyTestDriver(topology, properties)) {
            driver.createInputTopic("in", new IntegerSerializer(), new IntegerSerializer())
                    .pipeValueList(List.of(15, 1, 7));

            var changelog =
                    driver.createOutputTopic(
                            "test-rows-changelog",
                            new IntegerDeserializer(),
                            new IntegerDeserializer());
            assertThat(changelog.readValuesToList()).containsExactly(1, 15, 1, 1, 7);
        }
    }

    /** Writes the numbers from 1 to each record's value to a single row. */
    private static final class Counting extends ContextualProcessor<Integer, Integer, Void, Void> {
        @Override
        public void process(Record<Integer, Integer> record) {
            KeyValueStore<Bytes, byte[]> rows = context().getStateStore("rows");
            IntStream.rangeClosed(1, record.value()).forEach(i -> rows.put(key(0), bytes(i)));
        }
    }
}
