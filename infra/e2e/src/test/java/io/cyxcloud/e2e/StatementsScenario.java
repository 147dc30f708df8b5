package io.cyxcloud.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.billing.usage.UsageStatements;
import io.cyxcloud.billing.usage.core.ClosedDays;
import io.cyxcloud.billing.usage.core.UsageStatement;
import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.bucket.BucketEvent.BucketCreated;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.usage.AccountKind;
import io.cyxcloud.events.usage.AccountUsage;
import io.cyxcloud.events.usage.Day;
import io.cyxcloud.events.usage.UsageEvent.DayClosed;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/** Closes two days exactly once and later recomputes their statements. */
public final class StatementsScenario {
    /** The access log is retained for three days. */
    private static final Day FIRST = Day.of(System.currentTimeMillis()).plus(-2);

    private static final long HOUR_MS = 3_600_000;
    private static final UUID ID = new UUID(1, 1);

    public static final NodeId NODE = new NodeId("metered");

    private final KafkaAccess kafka;

    /** Creates the scenario. The log must not contain any buckets. */
    public StatementsScenario(KafkaAccess kafka) {
        this.kafka = kafka;
    }

    /**
     * Runs the scenario and returns the first day's statement, in which a node has 10,000
     * byte-hours.
     */
    public UsageStatement run() throws Exception {
        UsageStatements statements = new UsageStatements(kafka);
        long nowMs = FIRST.plus(2).beginMs() + 2 * HOUR_MS;
        try (Producer<byte[], byte[]> log =
                        new KafkaProducer<>(
                                kafka.with(Map.of()),
                                new ByteArraySerializer(),
                                new ByteArraySerializer());
                WriterTimestamps _ = new WriterTimestamps(kafka, Topics.ACCESS_LOG);
                WriterTimestamps _ = new WriterTimestamps(kafka, Topics.SHARD_EVENTS)) {
            write(log, Topics.BUCKET_EVENTS, 0, created());
            write(log, Topics.ACCESS_LOG, 1, request());
            write(log, Topics.SHARD_EVENTS, 14, stored(1));
            assertThat(statements.due(FIRST.plus(1).beginMs() + HOUR_MS / 2)).isEmpty();
            List<UsageStatement> closed =
                    statements.close(statements.due(nowMs).orElseThrow(), nowMs);
            assertThat(closed)
                    .containsExactly(
                            new UsageStatement(FIRST, List.of(tenant(), node(10 * 1_000))),
                            new UsageStatement(FIRST.plus(1), List.of(node(24 * 1_000))));
            assertThat(statements.due(nowMs)).isEmpty();
            write(
                    log,
                    Topics.SHARD_EVENTS,
                    15,
                    stored(2)); // This record arrives after its day was closed.
        }
        ClosedDays read = statements.read(_ -> true);
        assertThat(read.statements()).first().isEqualTo(statements.recompute(end(read, FIRST)));
        assertThat(read.statements())
                .last()
                .isEqualTo(statements.recompute(end(read, FIRST.plus(1))));
        return read.statements().getFirst();
    }

    private static DayClosed end(ClosedDays days, Day day) {
        return days.end(day).orElseThrow();
    }

    private static AccountUsage tenant() {
        return new AccountUsage(AccountKind.TENANT, "owner", 0, 1, 500);
    }

    private static AccountUsage node(long byteHours) {
        return new AccountUsage(AccountKind.NODE, NODE.value(), byteHours, 0, 0);
    }

    private static BucketCreated created() {
        return new BucketCreated(
                new CommandId(ID), "metered", new BucketId(ID), "owner", "", 0, false);
    }

    private static AccessRecord request() {
        return new AccessRecord(
                "", 0, 1, "GET", "", "metered", "", "", 200, "", false, 0, 500, "", "", "", false,
                "");
    }

    private static ShardStored stored(int index) {
        ShardId shard = new ShardId(new ChunkId(new StreamId(ID), 0), index);
        return new ShardStored(shard, NODE, 1_000, Bytes.EMPTY, 0);
    }

    private static <T> void write(Producer<byte[], byte[]> log, Topic<T> topic, int hour, T event)
            throws Exception {
        long atMs = FIRST.beginMs() + hour * HOUR_MS;
        byte[] value = AvroCodec.forEvents(topic.valueType()).encode(event);
        byte[] key = Objects.requireNonNullElse(RecordKeys.ofSubject(event), new byte[0]);
        int partition = RecordKeys.partition(key, log.partitionsFor(topic.name()).size());
        log.send(
                        new ProducerRecord<>(
                                topic.name(),
                                partition,
                                atMs,
                                key,
                                value,
                                RecordMarker.of(topic.name(), value)))
                .get();
    }
}
