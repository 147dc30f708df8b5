package io.cyxcloud.events.log;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.ContainerFile;
import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The redacted records that were truncated from Kafka, with their original offsets. Blocking and
 * thread-safe.
 */
public interface LogArchive {
    /** The codec of the entries of {@link Segment#file}. */
    AvroCodec<LoggedRecord> RECORDS = AvroCodec.forEvents(LoggedRecord.class);

    /**
     * Selects the first segment of a partition that reaches into a range of offsets.
     *
     * @param to exclusive
     * @param sinceMs skips segments whose records are all older, Unix ms; 0 for any segment
     * @param baselineEnd selects a segment of the {@link Baseline} with this end and the time
     *     {@code sinceMs}; 0 for one with all records
     */
    record Query(
            Topic<?> topic, int partition, long from, long to, long sinceMs, long baselineEnd) {
        public Query(Topic<?> topic, int partition, long from, long to, long sinceMs) {
            this(topic, partition, from, to, sinceMs, 0);
        }
    }

    /**
     * Replaces a partition's expired or lost records with events that create its state. That may
     * include some later records, so a fold must tolerate their repetition. See {@link Baselines}.
     *
     * @param end the offset after the replaced records
     * @param latestMs a time after every change in the state, Unix ms
     */
    record Baseline(long end, long latestMs) {}

    /**
     * All committed records of a partition in a range of offsets. There may be none.
     *
     * @param to exclusive
     * @param file a {@link ContainerFile} of a few MiB at most, which may extend beyond the range
     */
    record Segment(long from, long to, Bytes file) {
        /** Above what a writer puts into a file, including the overhead. */
        private static final long DECODED_BYTES_MAX = 16 << 20;

        /** The heap that a record or a header takes in addition to its content. */
        private static final long OVERHEAD_BYTES = 128;

        /** Decodes the records in the range, in offset order. */
        public List<LoggedRecord> records() {
            List<LoggedRecord> records = new ArrayList<>();
            AtomicLong sizeBytes = new AtomicLong();
            ContainerFile.read(
                    file.toArray(),
                    RECORDS,
                    record -> {
                        long overhead = OVERHEAD_BYTES * (1 + record.headers().size());
                        if (sizeBytes.addAndGet(record.size() + overhead) > DECODED_BYTES_MAX) {
                            throw new UnreadableRecordException("an archive file is too large");
                        }
                        records.add(record);
                    });
            records.removeIf(record -> record.offset() < from || record.offset() >= to);
            records.replaceAll(ArchivedRecords::restore);
            return records;
        }
    }

    /**
     * Returns the selected segment; empty if there is none. If it begins after the query's first
     * offset, the records in between have expired or were never archived.
     *
     * @throws IOException if the archive is unavailable or the segment is damaged
     */
    Optional<Segment> find(Query query) throws IOException;

    /**
     * Returns a partition's active baseline; empty if it has none.
     *
     * @throws IOException if the archive is unavailable
     */
    Optional<Baseline> baseline(Topic<?> topic, int partition) throws IOException;
}
