package io.cyxcloud.backup.archive;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.ContainerFile;
import io.cyxcloud.events.codec.Decoded;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.codec.Redactor;
import io.cyxcloud.events.codec.RulesHeader;
import io.cyxcloud.events.log.ArchivedRecords;
import io.cyxcloud.events.log.LogArchive;
import io.cyxcloud.events.log.LoggedHeader;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** Collects the redacted records of one archive file at a time. Not thread-safe. */
final class SegmentBuilder<T> {
    /** A reader decodes a whole file in memory. One record can exceed this. */
    private static final int BYTES_MAX = 4 << 20;

    /** A reader receives a whole file as one batch. */
    static final int RECORDS_MAX = 10_000;

    private static final LoggedHeader REDACTED = new LoggedHeader(Redactor.HEADER, null);

    private final Topic<T> topic;
    private final RecordDecoder<T> decoder;
    private final AvroCodec<T> codec;
    private final Redactor<T> redactor;
    private final List<LoggedRecord> records = new ArrayList<>();
    private long sizeBytes;

    SegmentBuilder(Topic<T> topic, int partitionCount) {
        this.topic = topic;
        this.decoder = RecordDecoder.strict(topic, () -> partitionCount);
        this.codec = AvroCodec.strict(topic.valueType());
        this.redactor = new Redactor<>(topic);
    }

    /** Returns whether the topic can hold something that must leave the disks in time. */
    boolean isSensitive() {
        return redactor.removesAnything();
    }

    /**
     * Adds a record. A foreign record keeps only its position, and padding is dropped.
     *
     * @return false for a record of newer software, whose fields cannot be classified
     */
    boolean add(ConsumerRecord<byte[], byte[]> record) {
        Decoded<T> decoded = decoder.classify(record);
        switch (decoded) {
            case Decoded.Valid<T> valid -> {
                Optional<byte[]> redacted = redactor.redact(valid.value());
                byte[] value = redacted.orElse(record.value());
                List<LoggedHeader> headers = new ArrayList<>(headers(redacted.isPresent()));
                var rules = record.headers().lastHeader(RulesHeader.NAME);
                if (rules != null && rules.value() != null) {
                    headers.add(new LoggedHeader(rules.key(), Bytes.copyOf(rules.value())));
                }
                add(
                        record,
                        ArchivedRecords.storedKey(record.key(), valid.value()),
                        Bytes.copyOf(value),
                        headers);
            }
            case Decoded.Foreign<T> _ -> add(record, null, null, List.of(REDACTED));
            case Decoded.Padding<T> _, Decoded.Newer<T> _ -> {}
        }
        return !(decoded instanceof Decoded.Newer);
    }

    /** Adds an event of a baseline, which has no key. */
    void addState(Object event, int partition, long offset, long timeMs) {
        T value = topic.valueType().cast(event);
        Optional<byte[]> redacted = redactor.redact(value);
        Bytes stored = Bytes.copyOf(redacted.orElseGet(() -> codec.encode(value)));
        addStored(
                new LoggedRecord(
                        topic.baseName(),
                        partition,
                        offset,
                        timeMs,
                        Bytes.EMPTY,
                        stored,
                        headers(redacted.isPresent())));
    }

    private static List<LoggedHeader> headers(boolean isRedacted) {
        LoggedHeader marker = ArchivedRecords.OMITTED_MARKER;
        return isRedacted ? List.of(marker, REDACTED) : List.of(marker);
    }

    private void addStored(LoggedRecord record) {
        records.add(record);
        sizeBytes += record.size();
    }

    boolean isFull() {
        return sizeBytes >= BYTES_MAX || records.size() >= RECORDS_MAX;
    }

    /** Returns the greatest timestamp, Unix ms; 0 without records. */
    long latestMs() {
        return records.stream().mapToLong(LoggedRecord::timestampMs).max().orElse(0);
    }

    /** Returns the file, and starts the next one. */
    byte[] finish() {
        byte[] file = encode(records);
        records.clear();
        sizeBytes = 0;
        return file;
    }

    static byte[] encode(List<LoggedRecord> records) {
        try (ContainerFile<LoggedRecord> file = new ContainerFile<>(LogArchive.RECORDS)) {
            records.forEach(file::add);
            return file.finish();
        }
    }

    private void add(
            ConsumerRecord<?, ?> at,
            @Nullable Bytes key,
            @Nullable Bytes value,
            List<LoggedHeader> headers) {
        addStored(
                new LoggedRecord(
                        topic.baseName(),
                        at.partition(),
                        at.offset(),
                        at.timestamp(),
                        key,
                        value,
                        headers));
    }
}
