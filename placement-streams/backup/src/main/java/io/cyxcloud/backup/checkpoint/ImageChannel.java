package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.events.checkpoint.CheckpointEvent;
import io.cyxcloud.events.codec.Decoded;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.topic.Topics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** The records of {@code cyx.checkpoints} since it was opened. Blocking; one thread polls. */
interface ImageChannel extends AutoCloseable {
    /** Thread-safe. */
    void append(CheckpointEvent event) throws InterruptedException;

    /** Returns the next records, or none after half a second. */
    List<CheckpointEvent> poll() throws InterruptedException;

    @Override
    void close();

    static ImageChannel open(KafkaAccess kafka, EventLog log) {
        var partitions = List.of(new TopicPartition(Topics.CHECKPOINTS.name(), 0));
        RecordDecoder<CheckpointEvent> decoder = RecordDecoder.lenient(Topics.CHECKPOINTS);
        LogReader reader =
                new LogReader(
                        kafka.withShortTimeout(),
                        Map.of("auto.offset.reset", "latest", "fetch.max.wait.ms", 5_000));
        try {
            reader.assign(partitions);
            reader.seek(reader.endOffsets(partitions));
        } catch (RuntimeException e) {
            reader.close();
            throw e;
        }
        return new ImageChannel() {
            @Override
            public void append(CheckpointEvent event) throws InterruptedException {
                var _ = CheckpointClient.append(log, event);
            }

            @Override
            public List<CheckpointEvent> poll() {
                List<CheckpointEvent> events = new ArrayList<>();
                for (var record : reader.nextBatch()) {
                    if (decoder.classify(record) instanceof Decoded.Valid<CheckpointEvent> valid) {
                        events.add(valid.value());
                    }
                }
                return events;
            }

            @Override
            public void close() {
                reader.close();
            }
        };
    }
}
