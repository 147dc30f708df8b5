package io.cyxcloud.placement.store.live;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.InvalidOffsetException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * The consumer with which Kafka Streams restores {@link LiveStores}. Not thread-safe.
 *
 * <p>Every seek goes to the store's own position, whatever offset Kafka Streams asks for, and the
 * position is never reset. A store therefore cannot skip a record. If the changelog is truncated
 * past the position, the poll fails, and Kafka Streams closes the store and opens it again, which
 * loads a checkpoint.
 */
public final class RestoreConsumer extends KafkaConsumer<byte[], byte[]> {
    private final LiveStores stores;
    private final Map<TopicPartition, OpenStore> restoring = new HashMap<>();

    public RestoreConsumer(Map<String, Object> config, LiveStores stores) {
        super(withoutReset(config), new ByteArrayDeserializer(), new ByteArrayDeserializer());
        this.stores = stores;
    }

    @Override
    public void assign(Collection<TopicPartition> partitions) {
        super.assign(partitions);
        restoring.keySet().retainAll(partitions);
    }

    @Override
    public void seek(TopicPartition partition, long offset) {
        resumeStore(partition);
    }

    @Override
    public void seek(TopicPartition partition, OffsetAndMetadata offset) {
        resumeStore(partition);
    }

    @Override
    public void seekToBeginning(Collection<TopicPartition> partitions) {
        (partitions.isEmpty() ? assignment() : partitions).forEach(this::resumeStore);
    }

    @Override
    public void seekToEnd(Collection<TopicPartition> partitions) {
        throw new UnsupportedOperationException("a store must not skip changelog records");
    }

    @Override
    public ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
        ConsumerRecords<byte[], byte[]> fetched;
        try {
            fetched = super.poll(timeout);
        } catch (LogTruncationException e) {
            throw e; // The end of the changelog was lost, not its beginning.
        } catch (OffsetOutOfRangeException e) {
            Map<TopicPartition, Long> failed = new HashMap<>(e.offsetOutOfRangePartitions());
            failed.entrySet().removeIf(entry -> skipMarker(entry.getKey(), entry.getValue()));
            if (!failed.isEmpty()) {
                throw new OffsetOutOfRangeException(e.getMessage(), failed);
            }
            return ConsumerRecords.empty();
        } catch (InvalidOffsetException | InterruptException e) {
            throw e;
        } catch (KafkaException e) {
            restoring.values().forEach(store -> store.fail(e));
            pause(assignment());
            return ConsumerRecords.empty();
        }
        fetched.nextOffsets()
                .forEach((partition, next) -> {
                    List<ConsumerRecord<byte[], byte[]>> records = fetched.records(partition);
                    long last = records.isEmpty() ? -1 : records.getLast().offset();
                    restored(partition).onFetched(last, next.offset());
                });
        return fetched;
    }

    private void resumeStore(TopicPartition partition) {
        OpenStore store = stores.find(partition);
        if (store == null) {
            throw new IllegalStateException("the store of " + partition + " is not open");
        }
        restoring.put(partition, store);
        super.seek(partition, store.beginRestore());
    }

    /** Continues after the store's last commit marker, if only that may have been truncated. */
    private boolean skipMarker(TopicPartition partition, long offset) {
        ChangelogPosition position = restored(partition).position();
        boolean isMarker = position.markerFollows() && position.next() == offset;
        if (isMarker) {
            super.seek(partition, position.firstNeeded());
        }
        return isMarker;
    }

    private OpenStore restored(TopicPartition partition) {
        OpenStore store = restoring.get(partition);
        if (store == null) {
            throw new IllegalStateException(partition + " was read without a seek");
        }
        return store;
    }

    private static Map<String, Object> withoutReset(Map<String, Object> config) {
        Map<String, Object> all = new HashMap<>(config);
        all.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
        return all;
    }
}
