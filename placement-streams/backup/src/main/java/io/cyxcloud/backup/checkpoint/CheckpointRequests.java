package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.events.checkpoint.CheckpointEvent;
import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointRequested;
import io.cyxcloud.events.codec.Decoded;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.topic.Topics;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Follows the requests in {@code cyx.checkpoints}. Confined to the leader's thread. */
final class CheckpointRequests implements AutoCloseable {
    private final TopicPartition partition = new TopicPartition(Topics.CHECKPOINTS.name(), 0);
    private final RecordDecoder<CheckpointEvent> decoder =
            RecordDecoder.lenient(Topics.CHECKPOINTS);
    private final LogReader reader;
    private long readUpTo;
    private long doneBefore;
    private boolean pending;
    private boolean truncate;

    /** Continues after the requests that an earlier leader has completed. */
    CheckpointRequests(KafkaAccess kafka, long doneBefore) {
        // A request that has expired from the topic has no waiting client.
        this.reader =
                new LogReader(
                        kafka, Map.of("auto.offset.reset", "earliest", "fetch.max.wait.ms", 5_000));
        this.readUpTo = doneBefore;
        this.doneBefore = doneBefore;
        reader.seek(Map.of(partition, doneBefore));
    }

    /** Waits up to half a second, and returns whether a request has arrived. */
    boolean poll() {
        boolean arrived = false;
        for (ConsumerRecord<byte[], byte[]> record : reader.nextBatch()) {
            readUpTo = record.offset() + 1;
            if (decoder.classify(record) instanceof Decoded.Valid<CheckpointEvent> valid
                    && valid.value() instanceof CheckpointRequested request) {
                arrived = true;
                truncate |= request.truncate();
            }
        }
        pending |= arrived;
        if (!pending) {
            doneBefore = readUpTo;
        }
        return arrived;
    }

    boolean isPending() {
        return pending;
    }

    boolean wantsTruncation() {
        return truncate;
    }

    /** Marks all requests that have arrived as complete. */
    void complete() {
        pending = false;
        truncate = false;
        doneBefore = readUpTo;
    }

    long doneBefore() {
        return doneBefore;
    }

    @Override
    public void close() {
        reader.close();
    }
}
