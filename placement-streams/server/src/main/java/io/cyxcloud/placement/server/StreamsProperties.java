package io.cyxcloud.placement.server;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.StreamsClients;
import io.cyxcloud.events.topic.Topics;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.streams.StreamsConfig;

/**
 * Builds the Kafka Streams configuration.
 *
 * <p>Instances share partitions with the classic group protocol. Only that protocol warms up
 * standbys before they become owners, so an instance that joins with empty stores does not take a
 * partition from one that has its state. Its consumer also needs no background thread, which the
 * newer consumer calls several times per partition in each loop of a stream thread.
 *
 * <p>An instance without standbys uses static membership, so it regains its partitions immediately
 * after a crash. An instance with standbys does not, because it would own partitions even if its
 * stores were far behind.
 */
final class StreamsProperties {
    /**
     * Derived events become visible at this interval under load, and otherwise as {@code
     * CommitPace} decides.
     */
    private static final int COMMIT_INTERVAL_MS = 1_500;

    /** The producer buffer memory, divided among all stream threads. */
    private static final long UNSENT_BYTES_MAX = 128L << 20;

    /** Each additional batch for a partition costs another request and another sync. */
    private static final int BATCH_BYTES = 128 << 10;

    /** The number of heartbeats that may be lost before the session times out. */
    private static final int HEARTBEATS_PER_SESSION = 6;

    /** The transaction timeout without standbys, when no other instance is waiting. */
    private static final int STANDALONE_TRANSACTION_TIMEOUT_MS = 10_000;

    /**
     * Bounds how long a killed or paused instance's open transaction blocks its pending offsets and
     * derived events. Losing a broker may also abort transactions at this timeout, in which case
     * standbys take over.
     */
    private static final int TRANSACTION_TIMEOUT_MS = 5_000;

    /** After this timeout, the client abandons an unresponsive broker and tries another. */
    private static final int REQUEST_TIMEOUT_MS = 3_000;

    /**
     * Clients keep connecting to a lost coordinator until it is replaced, and notice that only
     * between attempts. Kafka doubles the time of each attempt, which includes the TLS handshake,
     * so the limit must leave time for a busy broker.
     */
    private static final int CONNECT_TIMEOUT_MS = 1_500;

    /** Lets idle clients discover a lost broker early, instead of one by one during a rebalance. */
    private static final int METADATA_MAX_AGE_MS = 2_000;

    /** Inline objects are up to 16 KiB, so 500 records take up to 8 MiB per partition. */
    private static final int RECORDS_BUFFERED_PER_PARTITION = 500;

    /** A store with this lag catches up in well under a second. */
    private static final long RECOVERY_LAG_MAX_RECORDS = 10_000;

    /** The number of partitions that an instance warms up concurrently. */
    private static final int WARMUPS_MAX = 4;

    /**
     * The minimum that Kafka Streams allows. At each probe, partitions move to instances that have
     * warmed up.
     */
    private static final int WARMUP_PROBE_MS = 60_000;

    /** Each batch is sorted and written at once. The size of a fetch limits its bytes. */
    private static final int RESTORE_BATCH_RECORDS_MAX = 20_000;

    /**
     * A fetch that waits at the end of one changelog delays the restoration of the next. Standbys
     * keep the default, because they fetch for ever.
     */
    private static final int STANDALONE_RESTORE_WAIT_MS = 20;

    private static final String RACK_TAG = "rack";

    private StreamsProperties() {}

    static Properties of(PlacementConfig config, KafkaAccess kafka) {
        Map<String, Object> p = new HashMap<>();
        p.put(StreamsConfig.APPLICATION_ID_CONFIG, PlacementService.applicationId());
        p.put(
                StreamsConfig.CLIENT_ID_CONFIG,
                PlacementService.applicationId() + "-" + config.name());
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
        // No record is visible before the commit, which flushes the producer.
        p.put(StreamsConfig.producerPrefix("linger.ms"), 2 * COMMIT_INTERVAL_MS);
        p.put(StreamsConfig.producerPrefix("max.request.size"), Topics.RECORD_BYTES_MAX);
        p.put(StreamsConfig.consumerPrefix(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG), "earliest");
        p.put(StreamsConfig.GROUP_PROTOCOL_CONFIG, "classic");
        configureSession(config.group().sessionTimeout(), p);
        if (config.group().standbys() == 0) {
            configureStandalone(config.name(), p);
        } else {
            configureStandbys(config.group(), p);
        }
        configureStores(config, p);
        return kafka.withShortTimeout().with(p);
    }

    private static void configureSession(Duration timeout, Map<String, Object> p) {
        int sessionMs = Math.toIntExact(timeout.toMillis());
        p.put(
                StreamsConfig.mainConsumerPrefix(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG),
                sessionMs);
        p.put(
                StreamsConfig.mainConsumerPrefix(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG),
                sessionMs / HEARTBEATS_PER_SESSION);
    }

    private static void configureStandalone(String name, Map<String, Object> p) {
        p.putAll(StreamsClients.stallTimeouts(STANDALONE_TRANSACTION_TIMEOUT_MS));
        p.put(
                StreamsConfig.mainConsumerPrefix(ConsumerConfig.METADATA_MAX_AGE_CONFIG),
                KafkaAccess.METADATA_AGE_MS);
        p.put(StreamsConfig.mainConsumerPrefix(ConsumerConfig.GROUP_INSTANCE_ID_CONFIG), name);
        p.put(
                StreamsConfig.restoreConsumerPrefix(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG),
                STANDALONE_RESTORE_WAIT_MS);
    }

    private static void configureStandbys(GroupConfig group, Map<String, Object> p) {
        p.putAll(StreamsClients.stallTimeouts(TRANSACTION_TIMEOUT_MS));
        p.put(StreamsConfig.REQUEST_TIMEOUT_MS_CONFIG, REQUEST_TIMEOUT_MS);
        p.put(ConsumerConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG, CONNECT_TIMEOUT_MS);
        p.put(ConsumerConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG, REQUEST_TIMEOUT_MS);
        p.put(StreamsConfig.METADATA_MAX_AGE_CONFIG, METADATA_MAX_AGE_MS);
        p.put(StreamsConfig.NUM_STANDBY_REPLICAS_CONFIG, group.standbys());
        p.put(StreamsConfig.ACCEPTABLE_RECOVERY_LAG_CONFIG, RECOVERY_LAG_MAX_RECORDS);
        p.put(StreamsConfig.MAX_WARMUP_REPLICAS_CONFIG, WARMUPS_MAX);
        p.put(StreamsConfig.PROBING_REBALANCE_INTERVAL_MS_CONFIG, WARMUP_PROBE_MS);
        if (group.standbyFirst()) {
            p.put(
                    StreamsConfig.InternalConfig.INTERNAL_TASK_ASSIGNOR_CLASS,
                    StandbyFirstAssignor.class.getName());
        }
        if (!group.rack().isEmpty()) {
            p.put(StreamsConfig.CLIENT_TAG_PREFIX + RACK_TAG, group.rack());
            p.put(StreamsConfig.RACK_AWARE_ASSIGNMENT_TAGS_CONFIG, RACK_TAG);
        }
    }

    private static void configureStores(PlacementConfig config, Map<String, Object> p) {
        p.put(StreamsConfig.STATE_DIR_CONFIG, config.stateDir().toString());
        p.put(
                StreamsConfig.restoreConsumerPrefix(ConsumerConfig.MAX_POLL_RECORDS_CONFIG),
                RESTORE_BATCH_RECORDS_MAX);
        p.put(StreamsConfig.REPLICATION_FACTOR_CONFIG, config.group().replicas());
        // A broker must accept timestamps from another broker whose clock is ahead.
        p.put(
                StreamsConfig.topicPrefix("message.timestamp.after.max.ms"),
                String.valueOf(Long.MAX_VALUE));
        p.put(
                StreamsConfig.topicPrefix("max.message.bytes"),
                String.valueOf(Topics.RECORD_BYTES_MAX));
    }
}
