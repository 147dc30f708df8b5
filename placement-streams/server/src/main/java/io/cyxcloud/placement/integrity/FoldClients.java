package io.cyxcloud.placement.integrity;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.StreamsClients;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.CommitPace;
import io.cyxcloud.placement.runtime.LogEvidence;
import io.cyxcloud.placement.runtime.SourceSeek;
import io.cyxcloud.placement.store.live.ChangelogWrites;
import io.cyxcloud.placement.store.live.LiveStores;
import io.cyxcloud.placement.store.live.RestoreConsumer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.streams.processor.TaskId;
import org.jspecify.annotations.Nullable;

/**
 * The Kafka clients of the metadata folds. A task can move its consumer, and producers detect
 * reused offsets in the changelogs and derived topics. Stores learn their changelog positions from
 * the producers and the restore consumers. Thread-safe.
 */
public final class FoldClients extends StreamsClients implements SourceSeek {
    private static final ThreadLocal<@Nullable Consumer<?, ?>> POLLED = new ThreadLocal<>();

    private final Set<String> derived;
    private final LogEvidence evidence;
    private final LiveStores stores;
    private final Supplier<KafkaAccess> live;
    private final Map<TopicPartition, PollWatch> watches = new ConcurrentHashMap<>();

    /**
     * Creates the supplier.
     *
     * @param live names the brokers for a new producer, which a thread opens after a failover
     */
    public FoldClients(
            String applicationId,
            LogEvidence evidence,
            LiveStores stores,
            Supplier<KafkaAccess> live) {
        this.live = live;
        this.derived = Set.copyOf(DerivedTopics.names(applicationId));
        this.evidence = evidence;
        this.stores = stores;
    }

    @Override
    public boolean seek(TopicPartition source, long offset) {
        Consumer<?, ?> consumer = threadConsumer();
        if (offset < 0) {
            consumer.seekToBeginning(List.of(source));
        } else {
            consumer.seek(source, offset);
        }
        return true;
    }

    @Override
    public long beginning(TopicPartition source) {
        return threadConsumer().beginningOffsets(List.of(source)).getOrDefault(source, 0L);
    }

    private static Consumer<?, ?> threadConsumer() {
        Consumer<?, ?> consumer = POLLED.get();
        if (consumer == null) {
            throw new IllegalStateException(Thread.currentThread() + " is not a stream thread");
        }
        return consumer;
    }

    /** Returns whether the last thread to own an input has missed its poll interval. */
    public boolean isStalled(TopicPartition input) {
        PollWatch watch = watches.get(input);
        return watch != null && watch.isStalled(System.nanoTime());
    }

    @Override
    public Consumer<byte[], byte[]> getConsumer(Map<String, Object> config) {
        Object intervalMs =
                config.getOrDefault(ConsumerConfig.MAX_POLL_INTERVAL_MS_CONFIG, Integer.MAX_VALUE);
        var watch =
                new PollWatch(
                        Duration.ofMillis(Long.parseLong(intervalMs.toString())),
                        System.nanoTime());
        return member(
                new KafkaConsumer<>(
                        config, new ByteArrayDeserializer(), new ByteArrayDeserializer()) {
                    private Set<TopicPartition> assigned = Set.of();

                    @Override
                    public ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
                        POLLED.set(this); // a thread polls before it is assigned its first task
                        stores.onPoll();
                        ConsumerRecords<byte[], byte[]> records = super.poll(timeout);
                        watch.onPoll(System.nanoTime());
                        Set<TopicPartition> current = assignment();
                        if (!current.equals(assigned)) {
                            assigned = current;
                            current.forEach(input -> watches.put(input, watch));
                            current.forEach(FoldClients.this::prepareStore);
                        }
                        CommitPace.ofThread().onPoll(System.nanoTime());
                        return records;
                    }
                });
    }

    /** Kafka Streams opens one task after another, and each store waits for a dozen syncs. */
    @SuppressWarnings("EnumOrdinal") // sub-topologies are numbered in this order
    private void prepareStore(TopicPartition input) {
        for (AggregateKind kind : AggregateKind.values()) {
            if (kind.inputs().getFirst().equals(input.topic())) {
                stores.prepare(kind.store(), new TaskId(kind.ordinal(), input.partition()));
            }
        }
    }

    @Override
    public Consumer<byte[], byte[]> getRestoreConsumer(Map<String, Object> config) {
        return new RestoreConsumer(config, stores);
    }

    @Override
    public Producer<byte[], byte[]> getProducer(Map<String, Object> config) {
        addProducer(config);
        ChangelogWrites writes = new ChangelogWrites(stores);
        OffsetCommits commits = new OffsetCommits(Topics.HEARTBEATS.name());
        Map<String, Object> direct = new HashMap<>(config);
        direct.put(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, live.get().bootstrapServers());
        return new StreamProducer(direct) {
            @Override
            public void beginTransaction() {
                super.beginTransaction();
                writes.onBegin();
                commits.onBegin();
            }

            @Override
            public Future<RecordMetadata> send(
                    ProducerRecord<byte[], byte[]> record, Callback callback) {
                commits.onSend();
                if (record.partition() == null) {
                    return super.send(record, callback);
                }
                TopicPartition partition = new TopicPartition(record.topic(), record.partition());
                return super.send(
                        record, writes.onSend(partition, record, checked(partition, callback)));
            }

            @Override
            public void sendOffsetsToTransaction(
                    Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group) {
                if (commits.include(offsets, System.nanoTime())) {
                    super.sendOffsetsToTransaction(offsets, group);
                }
            }

            @Override
            public void commitTransaction() {
                super.commitTransaction();
                writes.onCommitted();
                commits.onCommitted();
                CommitPace.ofThread().onCommitted(System.nanoTime());
            }
        };
    }

    /** A record must land above every offset that was acknowledged before it was sent. */
    private Callback checked(TopicPartition partition, Callback callback) {
        if (!derived.contains(partition.topic())) {
            return callback;
        }
        long floor = evidence.acknowledged(partition);
        return (written, failure) -> {
            if (failure == null && written.hasOffset()) {
                if (written.offset() <= floor) {
                    evidence.report("%s reused offset %d".formatted(partition, written.offset()));
                }
                evidence.addAcknowledged(partition, written.offset());
            }
            callback.onCompletion(written, failure);
        };
    }
}
