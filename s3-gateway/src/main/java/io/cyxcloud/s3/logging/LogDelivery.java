package io.cyxcloud.s3.logging;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.GroupConsumer;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RestartBackoff;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.s3.logging.core.BucketLog;
import io.cyxcloud.s3.protocol.core.S3Exception;

import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Writes server access log objects from {@code cyx.access-log} for buckets that have logging
 * enabled. Every few minutes it writes one object per bucket and then commits its offsets. Gateways
 * share the work through a consumer group.
 *
 * <p>As in S3, logs that the target bucket rejects are lost. If metadata or nodes are unavailable,
 * delivery is retried and may duplicate some lines.
 */
public final class LogDelivery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogDelivery.class);
    private static final String GROUP = "cyx-bucket-logs";
    private static final int LINES_BYTES_MAX = 16 << 20;
    private static final int BUCKETS_MAX = 10_000;
    private static final Duration POLL_MAX = Duration.ofMillis(500);
    private static final Duration STOP_MAX = Duration.ofSeconds(10);

    /**
     * Identifies one log object. {@code day} is set if the bucket's logs are partitioned by day.
     */
    private record BatchKey(BucketLog log, @Nullable LocalDate day) {}

    private final KafkaAccess kafka;
    private final AccessLogObjectWriter objects;
    private final Duration flushInterval;
    private final RecordDecoder<AccessRecord> decoder = RecordDecoder.lenient(Topics.ACCESS_LOG);
    private final RestartBackoff backoff = new RestartBackoff("bucket log delivery");
    private final Thread thread;
    private volatile boolean closing;

    // Accessed only by the delivery thread.
    private final Map<String, Optional<BucketLog>> buckets = new HashMap<>();
    private final Map<BatchKey, ByteArrayOutputStream> lines = new HashMap<>();
    private long linesBytes;

    /** Starts the delivery thread. */
    public LogDelivery(KafkaAccess kafka, AccessLogObjectWriter objects, Duration flushInterval) {
        this.kafka = kafka;
        this.objects = objects;
        this.flushInterval = flushInterval;
        this.thread = Thread.ofPlatform().daemon().name("bucket-logs").start(this::run);
    }

    @Override
    public void close() {
        closing = true;
        backoff.close();
        try {
            if (!thread.join(STOP_MAX)) {
                LOG.warn("bucket log delivery did not stop within the shutdown timeout");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        while (!closing) {
            discardBuffered();
            try (KafkaConsumer<byte[], byte[]> consumer = GroupConsumer.open(kafka, GROUP)) {
                consumer.subscribe(List.of(Topics.ACCESS_LOG.name()), new DiscardOnRevoke());
                consume(consumer);
            } catch (IOException | RuntimeException e) {
                if (!closing) {
                    backoff.backoff(e);
                }
            }
        }
    }

    private void consume(KafkaConsumer<byte[], byte[]> consumer) throws IOException {
        long sinceNs = System.nanoTime();
        while (!closing) {
            ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL_MAX);
            buckets
                    .clear(); // a logging change acknowledged before a request must apply to that
                              // request's record
            for (ConsumerRecord<byte[], byte[]> record : records) {
                decoder.read(record).ifPresent(this::add);
            }
            if (System.nanoTime() - sinceNs > flushInterval.toNanos()
                    || linesBytes > LINES_BYTES_MAX) {
                flush();
                consumer.commitSync();
                sinceNs = System.nanoTime();
            }
        }
    }

    private void add(AccessRecord request) {
        if (request.bucket().isEmpty()) {
            return;
        }
        if (buckets.size() >= BUCKETS_MAX) {
            buckets.clear(); // bounds the cache, since clients can send arbitrary bucket names
        }
        buckets.computeIfAbsent(request.bucket(), name -> Optional.ofNullable(objects.find(name)))
                .ifPresent(log -> {
                    byte[] line = log.line(request).getBytes(StandardCharsets.UTF_8);
                    lines.computeIfAbsent(
                                    new BatchKey(log, log.day(request)),
                                    _ -> new ByteArrayOutputStream())
                            .writeBytes(line);
                    linesBytes += line.length;
                });
    }

    private void flush() throws IOException {
        for (Map.Entry<BatchKey, ByteArrayOutputStream> batch : lines.entrySet()) {
            BucketLog log = batch.getKey().log();
            try {
                objects.write(log, batch.getKey().day(), batch.getValue().toByteArray());
            } catch (S3Exception e) {
                LOG.warn(
                        "target bucket {} rejected an access log object: {}",
                        log.target().bucket(),
                        e.getMessage());
            }
        }
        discardBuffered();
    }

    /** Discards the buffered lines and the cached logging settings. */
    private void discardBuffered() {
        buckets.clear();
        lines.clear();
        linesBytes = 0;
    }

    /**
     * Discards unwritten lines when partitions are revoked, because the next owner reads them
     * again.
     */
    private final class DiscardOnRevoke implements ConsumerRebalanceListener {
        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            discardBuffered();
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
    }
}
