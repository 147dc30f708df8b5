package io.cyxcloud.repair;

import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.codec.RecoveryHeader;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RestartBackoff;
import io.cyxcloud.events.log.StreamsClients;
import io.cyxcloud.events.repair.RepairEvent;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.ingest.DataPath;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.api.ShardRebuilder;
import io.cyxcloud.ingest.rebuild.ChunkReencoder;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.repair.agent.ObservedRebuilder;
import io.cyxcloud.repair.agent.RepairAgent;
import io.cyxcloud.repair.agent.RepairExecutor;
import io.cyxcloud.repair.agent.RepairListener;
import io.cyxcloud.repair.balance.HeldChunks;
import io.cyxcloud.repair.balance.RebalanceLeader;
import io.cyxcloud.repair.core.RepairLoad;
import io.cyxcloud.repair.reencode.Reencoder;
import io.cyxcloud.repair.reencode.StreamReencoder;
import io.cyxcloud.repair.streams.RepairTopology;
import io.cyxcloud.repair.streams.SmallRocksDb;
import io.cyxcloud.repair.streams.StoredTasks;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A repair process. It runs the decider as a Kafka Streams application, a repair agent and, if
 * elected, the rebalancer and the re-encoder. Any number of processes share the work. Does not own
 * the log, the directory, the throttle or the transport. Thread-safe.
 */
public final class RepairService implements AutoCloseable {
    public static final String APPLICATION_ID = "cyx-repair";

    private static final Logger LOG = LoggerFactory.getLogger(RepairService.class);
    private static final Duration CLOSE_MAX = Duration.ofSeconds(10);
    private static final String REPORTER = "repair";

    /**
     * Most commits only store offsets, and each costs four syncs. Commands are committed sooner.
     */
    private static final int COMMIT_INTERVAL_MS = 2_000;

    /** Records end a poll at once, so an idle thread need only wake up for the processor's tick. */
    private static final int POLL_MS = 250;

    /** A busy decider begins each transaction before the previous one has completed. */
    private static final int RETRY_BACKOFF_MS = 10;

    private static final int TRANSACTION_TIMEOUT_MS = 10_000;

    /** Time after which other processes take over from an unresponsive one. */
    private static final int SESSION_TIMEOUT_MS = 6_000;

    private static final int RECORDS_BUFFERED_PER_PARTITION = 500;

    private final KafkaStreams streams;
    private final StreamsClients clients;
    private final RestartBackoff backoff;
    private final RepairAgent agent;
    private final RebalanceLeader rebalance;

    private RepairService(
            KafkaStreams streams,
            StreamsClients clients,
            RestartBackoff backoff,
            RepairAgent agent,
            RebalanceLeader rebalance) {
        this.streams = streams;
        this.clients = clients;
        this.backoff = backoff;
        this.agent = agent;
        this.rebalance = rebalance;
    }

    /**
     * Starts the service. Repairs begin once the decider's partitions are assigned. The topics must
     * exist.
     *
     * @param metadata lists the chunks to rebalance and to re-encode
     * @param map supplies the latest cluster map
     * @param listener notified of rebuilt and copied shards
     */
    public static RepairService start(
            RepairConfig config,
            KafkaAccess kafka,
            EventLog log,
            LongSupplier recoveredMs,
            ChunkDirectory directory,
            Metadata metadata,
            Supplier<ClusterMap> map,
            ThrottleFeed throttle,
            ShardTransport transport,
            RepairListener listener) {
        StreamsClients clients = new StreamsClients();
        KafkaStreams streams =
                new KafkaStreams(
                        RepairTopology.build(
                                config.limits(),
                                new RepairLoad(config.budget(), throttle),
                                map,
                                () -> log.partitionCount(Topics.CHUNK_EVENTS)),
                        kafka.withShortTimeout().with(streamsProperties(config)),
                        clients);
        RestartBackoff backoff = new RestartBackoff("repair stream thread");
        streams.setUncaughtExceptionHandler(fault -> {
            backoff.backoff(fault);
            return StreamThreadExceptionResponse.REPLACE_THREAD;
        });
        ShardRebuilder rebuilder =
                new ObservedRebuilder(
                        DataPath.rebuilder(
                                config.dataPath(),
                                directory,
                                transport,
                                DataPathLog.of(log),
                                REPORTER),
                        listener);
        RepairExecutor work = new RepairExecutor(directory, rebuilder, outcomes(log), listener);
        StoredTasks.delete(config.stateDir().resolve(applicationId()));
        streams.start();
        try {
            RepairAgent agent = new RepairAgent(kafka, work, config.repairsInFlightMax());
            Supplier<StreamReencoder> pinned =
                    () -> {
                        var events =
                                DataPathLog.of(log, RecoveryHeader.of(recoveredMs.getAsLong()));
                        var copier =
                                new ChunkReencoder(
                                        config.dataPath(), directory, transport, events, REPORTER);
                        return new StreamReencoder(
                                metadata, copier, events, config.reencode().keepOldMs());
                    };
            var reencoder =
                    new Reencoder(
                            config.reencode(),
                            config.reencodingsInFlightMax(),
                            metadata,
                            pinned,
                            map,
                            throttle);
            RebalanceLeader rebalance =
                    RebalanceLeader.start(
                            config.balance(),
                            kafka,
                            log,
                            HeldChunks.of(metadata),
                            map,
                            throttle,
                            reencoder);
            return new RepairService(streams, clients, backoff, agent, rebalance);
        } catch (RuntimeException e) {
            streams.close(Duration.ZERO);
            throw e;
        }
    }

    /** Returns the consumer group id, with which the changelog and transactional ids start. */
    public static String applicationId() {
        return TopicPrefix.add(APPLICATION_ID);
    }

    static Map<String, Object> streamsProperties(RepairConfig config) {
        Map<String, Object> p = new HashMap<>();
        p.put(StreamsConfig.APPLICATION_ID_CONFIG, applicationId());
        // The newer protocol's consumer calls into another thread several times per partition and
        // poll.
        p.put(StreamsConfig.GROUP_PROTOCOL_CONFIG, "classic");
        p.put(
                StreamsConfig.mainConsumerPrefix(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG),
                SESSION_TIMEOUT_MS);
        p.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
        p.put(StreamsConfig.STATE_DIR_CONFIG, config.stateDir().toString());
        p.put(StreamsConfig.NUM_STREAM_THREADS_CONFIG, config.streamThreads());
        p.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, COMMIT_INTERVAL_MS);
        p.put(StreamsConfig.POLL_MS_CONFIG, POLL_MS);
        p.put(
                StreamsConfig.mainConsumerPrefix(ConsumerConfig.METADATA_MAX_AGE_CONFIG),
                KafkaAccess.METADATA_AGE_MS);
        p.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, 0);
        p.put(StreamsConfig.ROCKSDB_CONFIG_SETTER_CLASS_CONFIG, SmallRocksDb.class);
        p.put(StreamsConfig.BUFFERED_RECORDS_PER_PARTITION_CONFIG, RECORDS_BUFFERED_PER_PARTITION);
        p.putAll(StreamsClients.stallTimeouts(TRANSACTION_TIMEOUT_MS));
        p.put(StreamsConfig.producerPrefix("compression.type"), "lz4");
        // A transaction's first batch is retried while the previous transaction completes. Brokers
        // log an error for every batch that overtakes it.
        p.put(StreamsConfig.producerPrefix("max.in.flight.requests.per.connection"), 1);
        p.put(StreamsConfig.producerPrefix("retry.backoff.ms"), RETRY_BACKOFF_MS);
        p.put(StreamsConfig.consumerPrefix(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG), "earliest");
        return p;
    }

    private static RepairExecutor.OutcomeLog outcomes(EventLog log) {
        return new RepairExecutor.OutcomeLog() {
            @Override
            public CompletableFuture<?> append(RepairEvent event) {
                byte[] key = RecordKeys.ofStream(event.shard().chunk().stream());
                return log.append(Topics.REPAIR_EVENTS, key, event);
            }

            @Override
            public CompletableFuture<?> append(ShardEvent event) {
                byte[] key = RecordKeys.ofStream(event.shard().chunk().stream());
                return log.append(Topics.SHARD_EVENTS, key, event);
            }
        };
    }

    /** Returns whether the decider has its partitions and is processing. */
    public boolean isRunning() {
        return streams.state() == KafkaStreams.State.RUNNING;
    }

    /** Gives up the partitions without waiting for the disk. Call {@link #close} next. */
    public void abandon() {
        clients.abandon(streams);
    }

    @Override
    public void close() {
        rebalance.close();
        agent.close();
        backoff.close();
        // Leave the group, so that other processes need not wait for the session timeout.
        if (!clients.isAbandoned()
                && !streams.close(
                        CloseOptions.timeout(CLOSE_MAX)
                                .withGroupMembershipOperation(
                                        GroupMembershipOperation.LEAVE_GROUP))) {
            LOG.warn("repair decider did not stop within {}", CLOSE_MAX);
        }
    }
}
