package io.cyxcloud.placement;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.StreamsClients;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.streams.BoundedRocksDb;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.streams.StreamsConfig;

/**
 * What Kafka Streams is told.
 *
 * <p>Instances share partitions by the classic group protocol. It alone has standbys that warm up
 * before they own, so that an instance that comes (back) with empty stores takes no partition away
 * from one that has it; and its consumer does without a thread between, which the newer one asks
 * several times a partition in each round of a stream thread.
 *
 * <p>An instance without standbys has a fixed id: after it was killed it gets its partitions back
 * at once. One with standbys has none: it would own what its wiped stores do not have.
 */
final class StreamsProperties {
    /**
     * So often derived events become visible. The end of a transaction holds its thread up for some
     * 8 ms and costs broker and instance as much as a dozen commands, however little is in it.
     */
    private static final int COMMIT_INTERVAL_MS = 400;

    /** Of all threads together: what they have written and no broker has yet. */
    private static final long UNSENT_BYTES_MAX = 128L << 20;

    /** Each further batch for a partition is a further request, and a further sync. */
    private static final int BATCH_BYTES = 128 << 10;

    /** Of the session timeout: so many heartbeats may be lost. */
    private static final int HEARTBEATS_PER_SESSION = 6;

    /** Of an instance that nobody waits for. */
    private static final int TRANSACTION_ALONE_TIMEOUT_MS = 10_000;

    /**
     * What a killed or paused instance's transaction holds up, others wait for so long: the offsets
     * that it was committing, and derived events. The loss of a broker may end transactions of this
     * length, too; then standbys take over.
     */
    private static final int TRANSACTION_TIMEOUT_MS = 5_000;

    /** A broker that does not answer is given up for another one. */
    private static final int REQUEST_TIMEOUT_MS = 3_000;

    /** Idle clients learn of a lost broker beforehand, not one after the other in a rebalance. */
    private static final int BROKERS_KNOWN_MS = 2_000;

    /** Inline objects have up to 16 KiB: 500 of them are 8 MiB a partition. */
    private static final int RECORDS_BUFFERED_PER_PARTITION = 500;

    /** A store that is so far behind takes well below a second to catch up. */
    private static final long RECOVERY_LAG_MAX_RECORDS = 10_000;

    /** Partitions that an instance warms up at once. */
    private static final int WARMUPS_MAX = 4;

    /** Kafka Streams' lower limit: a partition moves to an instance that has warmed up by then. */
    private static final int WARMUP_PROBE_MS = 60_000;

    private static final String RACK_TAG = "rack";

    private StreamsProperties() {}

    static Properties of(PlacementConfig config, KafkaAccess kafka) {
        Map<String, Object> p = new HashMap<>();
        p.put(StreamsConfig.APPLICATION_ID_CONFIG, PlacementService.APPLICATION_ID);
        p.put(
                StreamsConfig.CLIENT_ID_CONFIG,
                PlacementService.APPLICATION_ID + "-" + config.name());
        p.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
        p.put(StreamsConfig.APPLICATION_SERVER_CONFIG, config.endpoint().toString());
        p.put(StreamsConfig.NUM_STREAM_THREADS_CONFIG, config.group().threads());
        p.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, COMMIT_INTERVAL_MS);
        p.put(StreamsConfig.BUFFERED_RECORDS_PER_PARTITION_CONFIG, RECORDS_BUFFERED_PER_PARTITION);
        p.put(StreamsConfig.producerPrefix("compression.type"), "lz4");
        p.put(
                StreamsConfig.producerPrefix("buffer.memory"),
                UNSENT_BYTES_MAX / config.group().threads());
        p.put(StreamsConfig.producerPrefix("batch.size"), BATCH_BYTES);
        p.put(StreamsConfig.producerPrefix("max.request.size"), Topics.RECORD_BYTES_MAX);
        p.put(StreamsConfig.consumerPrefix(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG), "earliest");
        p.put(StreamsConfig.GROUP_PROTOCOL_CONFIG, "classic");
        session(config.group().sessionTimeout(), p);
        if (config.group().standbys() == 0) {
            alone(config.name(), p);
        } else {
            group(config.group(), p);
        }
        stores(config, p);
        return kafka.prompt().with(p);
    }

    private static void session(Duration timeout, Map<String, Object> p) {
        int sessionMs = Math.toIntExact(timeout.toMillis());
        p.put(
                StreamsConfig.mainConsumerPrefix(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG),
                sessionMs);
        p.put(
                StreamsConfig.mainConsumerPrefix(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG),
                sessionMs / HEARTBEATS_PER_SESSION);
    }

    private static void alone(String name, Map<String, Object> p) {
        p.putAll(StreamsClients.patience(TRANSACTION_ALONE_TIMEOUT_MS));
        p.put(StreamsConfig.mainConsumerPrefix(ConsumerConfig.GROUP_INSTANCE_ID_CONFIG), name);
    }

    private static void group(GroupConfig group, Map<String, Object> p) {
        p.putAll(StreamsClients.patience(TRANSACTION_TIMEOUT_MS));
        p.put(StreamsConfig.REQUEST_TIMEOUT_MS_CONFIG, REQUEST_TIMEOUT_MS);
        p.put(StreamsConfig.METADATA_MAX_AGE_CONFIG, BROKERS_KNOWN_MS);
        p.put(StreamsConfig.NUM_STANDBY_REPLICAS_CONFIG, group.standbys());
        p.put(StreamsConfig.ACCEPTABLE_RECOVERY_LAG_CONFIG, RECOVERY_LAG_MAX_RECORDS);
        p.put(StreamsConfig.MAX_WARMUP_REPLICAS_CONFIG, WARMUPS_MAX);
        p.put(StreamsConfig.PROBING_REBALANCE_INTERVAL_MS_CONFIG, WARMUP_PROBE_MS);
        if (!group.rack().isEmpty()) {
            p.put(StreamsConfig.CLIENT_TAG_PREFIX + RACK_TAG, group.rack());
            p.put(StreamsConfig.RACK_AWARE_ASSIGNMENT_TAGS_CONFIG, RACK_TAG);
        }
    }

    private static void stores(PlacementConfig config, Map<String, Object> p) {
        p.put(StreamsConfig.STATE_DIR_CONFIG, config.stateDir().toString());
        p.put(StreamsConfig.ROCKSDB_CONFIG_SETTER_CLASS_CONFIG, BoundedRocksDb.class);
        p.put(BoundedRocksDb.BUDGET_CONFIG, config.cacheBytes());
        p.put(StreamsConfig.REPLICATION_FACTOR_CONFIG, config.group().replicas());
        // what one broker stamped by a clock that is ahead, another must take
        p.put(
                StreamsConfig.topicPrefix("message.timestamp.after.max.ms"),
                String.valueOf(Long.MAX_VALUE));
        p.put(
                StreamsConfig.topicPrefix("max.message.bytes"),
                String.valueOf(Topics.RECORD_BYTES_MAX));
    }
}
