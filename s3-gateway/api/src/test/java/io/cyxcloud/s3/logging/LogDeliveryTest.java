package io.cyxcloud.s3.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.s3.logging.core.BucketLog;
import io.cyxcloud.s3.logging.core.LoggingTarget;
import io.cyxcloud.s3.protocol.core.S3Error;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Every poll flushes. */
class LogDeliveryTest {
    private static final String TOPIC = Topics.ACCESS_LOG.name();

    private final Map<String, S3Error> rejections = new HashMap<>();
    private final List<String> written = new ArrayList<>();
    private final LongAdder lost = new LongAdder();
    private int commitCount;
    private final LogDelivery.Batcher batcher =
            new LogDelivery.Batcher(
                    new MockConsumer<byte[], byte[]>("earliest") {
                        @Override
                        public synchronized void commitSync() {
                            commitCount++;
                        }
                    },
                    bucket -> Optional.of(log(bucket)),
                    (log, _, lines) -> write(log, lines),
                    lost,
                    Duration.ZERO);

    @Test
    void aTransientRejectionKeepsTheLinesAndTheOffsets() throws IOException {
        rejections.put("a", S3Error.SLOW_DOWN);
        poll(request("a", "1"), request("b", "2"));
        poll(request("a", "3"));
        assertThat(written).containsExactly(line("b", "2"));
        assertThat(commitCount).isZero();

        rejections.clear();
        poll();
        assertThat(written).containsExactly(line("b", "2"), line("a", "1") + line("a", "3"));
        assertThat(commitCount).isOne();
    }

    @Test
    void aPermanentRejectionIsNotRetried() throws IOException {
        rejections.put("a", S3Error.ACCESS_DENIED);
        poll(request("a", "1"));
        assertThat(commitCount).isOne();

        rejections.clear();
        poll();
        assertThat(written).isEmpty();
        assertThat(lost.sum()).isOne();
    }

    @Test
    void linesWaitForRoomInAFullTargetButNotForEver() throws IOException {
        rejections.put("a", S3Error.QUOTA_EXCEEDED);
        poll(request("a", "1"));
        rejections.clear();
        poll();
        assertThat(written).containsExactly(line("a", "1"));

        rejections.put("a", S3Error.QUOTA_EXCEEDED);
        for (int i = 0; i < LogDelivery.FLUSHES_AT_QUOTA_MAX; i++) {
            poll(request("a", "2"));
        }
        assertThat(lost.sum()).isZero();
        assertThat(commitCount).isOne();
        poll();
        assertThat(lost.sum()).isOne();
        assertThat(commitCount).isEqualTo(2);
    }

    private void write(BucketLog log, byte[] lines) {
        S3Error rejection = rejections.get(log.bucket());
        if (rejection != null) {
            throw rejection.failure("rejected");
        }
        written.add(new String(lines, UTF_8));
    }

    private void poll(AccessRecord... requests) throws IOException {
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        for (AccessRecord request : requests) {
            byte[] value = AvroCodec.forEvents(AccessRecord.class).encode(request);
            var record = new ConsumerRecord<>(TOPIC, 0, records.size(), new byte[1], value);
            RecordMarker.add(record.headers(), TOPIC, value);
            records.add(record);
        }
        batcher.onRecords(
                new ConsumerRecords<>(Map.of(new TopicPartition(TOPIC, 0), records), Map.of()));
    }

    private static BucketLog log(String bucket) {
        var target = new LoggingTarget("logs", "", LoggingTarget.KeyFormat.SIMPLE, List.of());
        return new BucketLog(bucket, "owner", target);
    }

    private static String line(String bucket, String key) {
        return log(bucket).line(request(bucket, key));
    }

    private static AccessRecord request(String bucket, String key) {
        return new AccessRecord(
                "id",
                1,
                1,
                "GET",
                "get_object",
                bucket,
                key,
                "/",
                200,
                "",
                false,
                0,
                7,
                "me",
                "AK",
                "10.0.0.1",
                false,
                "curl",
                4,
                "",
                "");
    }
}
