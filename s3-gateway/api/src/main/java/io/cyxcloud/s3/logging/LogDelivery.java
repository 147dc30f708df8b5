package io.cyxcloud.s3.logging;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.ConsumerLoop;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.s3.logging.core.BucketLog;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalDate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes server access log objects from {@code cyx.access-log} for buckets that have logging
 * enabled. Every few minutes it writes one object per bucket and then commits its offsets. Gateways
 * share the work through a consumer group.
 *
 * <p>As in S3, logs that the target bucket rejects are lost, and they are counted. After a
 * transient rejection or at a quota, a bounded amount waits for the next flush, and the offsets
 * with it. If metadata or disks are unavailable, delivery is retried and may duplicate some lines.
 */
public final class LogDelivery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogDelivery.class);
    private static final String GROUP = "cyx-bucket-logs";
    private static final int LINES_BYTES_MAX = 16 << 20;

    /** Leaves room for new lines, so that a failing target does not cause a flush at each poll. */
    private static final int KEPT_BYTES_MAX = LINES_BYTES_MAX / 2;

    private static final int BUCKETS_MAX = 10_000;

    /**
     * An hour by default. A bucket can stay full, and the offsets that it holds back are also those
     * of other buckets, whose lines a restart would repeat.
     */
    static final int FLUSHES_AT_QUOTA_MAX = 12;

    /**
     * Identifies one log object. {@code day} is set if the bucket's logs are partitioned by day.
     */
    private record BatchKey(BucketLog log, @Nullable LocalDate day) {}

    /** Writes as {@link AccessLogObjectWriter#write} does. */
    interface Writer {
        void write(BucketLog log, @Nullable LocalDate day, byte[] lines) throws IOException;
    }

    private final LongAdder lost = new LongAdder();
    private final ConsumerLoop loop;

    /** Starts the delivery thread. */
    public LogDelivery(KafkaAccess kafka, AccessLogObjectWriter objects, Duration flushInterval) {
        // After a recovery the group has no offsets, and must not deliver the archive again.
        this.loop =
                ConsumerLoop.history(
                        "bucket-logs",
                        Topics.ACCESS_LOG,
                        kafka,
                        GROUP,
                        ConsumerLoop.Start.KAFKA,
                        consumer ->
                                new Batcher(
                                        consumer,
                                        name -> Optional.ofNullable(objects.find(name)),
                                        objects::write,
                                        lost,
                                        flushInterval));
    }

    /** Returns the number of log objects that their target buckets rejected for good. */
    public long lostCount() {
        return lost.sum();
    }

    @Override
    public void close() {
        loop.close();
    }

    /** Buffers the lines of one consumer. Confined to the delivery thread. */
    static final class Batcher implements ConsumerLoop.Handler {
        private final Consumer<?, ?> consumer;
        private final Function<String, Optional<BucketLog>> logs;
        private final Writer writer;
        private final LongAdder lost;
        private final Duration flushInterval;
        private final RecordDecoder<AccessRecord> decoder =
                RecordDecoder.lenient(Topics.ACCESS_LOG);
        private final Map<String, Optional<BucketLog>> buckets = new HashMap<>();
        private final Map<BatchKey, ByteArrayOutputStream> lines = new HashMap<>();
        private long linesBytes;
        private long uncommittedFlushCount;
        private long flushedNs = System.nanoTime();

        Batcher(
                Consumer<?, ?> consumer,
                Function<String, Optional<BucketLog>> logs,
                Writer writer,
                LongAdder lost,
                Duration flushInterval) {
            this.consumer = consumer;
            this.logs = logs;
            this.writer = writer;
            this.lost = lost;
            this.flushInterval = flushInterval;
        }

        @Override
        public void onRecords(ConsumerRecords<byte[], byte[]> records) throws IOException {
            // A logging change acknowledged before a request must apply to that request's record.
            buckets.clear();
            for (ConsumerRecord<byte[], byte[]> record : records) {
                decoder.read(record).ifPresent(this::add);
            }
            if (System.nanoTime() - flushedNs >= flushInterval.toNanos()
                    || linesBytes > LINES_BYTES_MAX) {
                flush();
                if (lines.isEmpty()) {
                    consumer.commitSync();
                    uncommittedFlushCount = 0;
                } else {
                    uncommittedFlushCount++;
                }
                flushedNs = System.nanoTime();
            }
        }

        /** Discards unwritten lines, because the next owner reads them again. */
        @Override
        public void onRevoked() {
            buckets.clear();
            lines.clear();
            linesBytes = 0;
        }

        private void add(AccessRecord request) {
            if (request.bucket().isEmpty()) {
                return;
            }
            if (buckets.size() >= BUCKETS_MAX) {
                buckets.clear(); // bounds the cache, since clients can send arbitrary bucket names
            }
            buckets.computeIfAbsent(request.bucket(), logs)
                    .ifPresent(log -> {
                        byte[] line = log.line(request).getBytes(StandardCharsets.UTF_8);
                        lines.computeIfAbsent(
                                        new BatchKey(log, log.day(request)),
                                        _ -> new ByteArrayOutputStream())
                                .writeBytes(line);
                        linesBytes += line.length;
                    });
        }

        /** Writes the buffered lines, and keeps those that must be tried again. */
        private void flush() throws IOException {
            long keptBytes = 0;
            for (BatchKey key : List.copyOf(lines.keySet())) {
                ByteArrayOutputStream batch = Objects.requireNonNull(lines.remove(key));
                try {
                    writer.write(key.log(), key.day(), batch.toByteArray());
                } catch (S3Exception e) {
                    boolean mayPass =
                            e.error().isTransient()
                                    || (e.error() == S3Error.QUOTA_EXCEEDED
                                            && uncommittedFlushCount < FLUSHES_AT_QUOTA_MAX);
                    boolean retries = mayPass && keptBytes + batch.size() <= KEPT_BYTES_MAX;
                    if (retries) {
                        lines.put(key, batch);
                        keptBytes += batch.size();
                    } else {
                        lost.increment();
                    }
                    LOG.warn(
                            "target bucket {} rejected an access log object, which is {}: {}",
                            key.log().target().bucket(),
                            retries ? "tried again later" : "lost",
                            e.getMessage());
                }
            }
            linesBytes = keptBytes;
        }
    }
}
