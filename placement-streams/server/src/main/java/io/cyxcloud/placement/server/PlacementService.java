package io.cyxcloud.placement.server;

import static java.util.Objects.requireNonNull;

import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogArchive;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.log.RestartBackoff;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.LocalInstance;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.clock.ClockMonitor;
import io.cyxcloud.placement.endoffsets.KafkaEndOffsets;
import io.cyxcloud.placement.integrity.DerivedTopics;
import io.cyxcloud.placement.integrity.FoldClients;
import io.cyxcloud.placement.lifecycle.LifecycleSweep;
import io.cyxcloud.placement.membership.core.ListeningClock;
import io.cyxcloud.placement.query.ArchiveEndpoint;
import io.cyxcloud.placement.query.EndOffsetSource;
import io.cyxcloud.placement.query.LocalBrokers;
import io.cyxcloud.placement.query.ObservedRoute;
import io.cyxcloud.placement.query.QueryListener;
import io.cyxcloud.placement.query.QueryServer;
import io.cyxcloud.placement.query.QueryService;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.runtime.KafkaEmittedOffsets;
import io.cyxcloud.placement.store.CheckpointSource;
import io.cyxcloud.placement.store.LiveRows;
import io.cyxcloud.placement.store.live.KafkaChangelogs;
import io.cyxcloud.placement.store.live.LiveStores;
import io.cyxcloud.placement.store.live.StoreSettings;
import io.cyxcloud.placement.topology.PlacementTopology;
import io.cyxcloud.placement.topology.ServedPartitions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A placement instance, consisting of the Kafka Streams application that folds the event log and
 * the query server. Thread-safe.
 */
public final class PlacementService implements LocalInstance, AutoCloseable {
    /** The {@link #applicationId} without the {@link TopicPrefix}. */
    public static final String APPLICATION_ID = "cyx-placement";

    private static final Logger LOG = LoggerFactory.getLogger(PlacementService.class);

    private final QueryEndpoint endpoint;
    private final EventLog log;
    private final LiveStores stores;
    private final FoldSupervisor folds;
    private final RestartBackoff backoff = new RestartBackoff("a metadata stream thread");
    private final RestoreProgress restores = new RestoreProgress();
    private final StreamsOwners owners;
    private final ServedPartitions served =
            new ServedPartitions(new StartupPause(this::isSettled, System::nanoTime)::isActive);
    private final KafkaEndOffsets endOffsets;
    private final MetadataRoute queries;
    private final QueryServer server;

    private final LifecycleSweep lifecycles;
    private final PartitionMonitor monitor;
    private final AtomicInteger chunkPartitionCount = new AtomicInteger();
    private volatile @Nullable FoldClients clients;
    private volatile boolean isAbandoned;

    private PlacementService(
            PlacementConfig config,
            KafkaAccess kafka,
            EventLog log,
            QueryListener listener,
            CheckpointSource checkpoints,
            LocalBrokers brokers) {
        this.endpoint = config.endpoint();
        this.log = log;
        countChunkPartitions();
        FoldLimits limits = limits(config.rules(), log);
        var changelogs = new KafkaChangelogs(kafka, this::liveBrokers);
        stores =
                new LiveStores(
                        storeSettings(config),
                        changelogs,
                        checkpoints,
                        served.evidence()::report,
                        this::isSettled);
        try {
            folds =
                    new FoldSupervisor(
                            kafka,
                            log,
                            served.evidence(),
                            config.stateDir(),
                            stores,
                            changelogs,
                            () -> newStreams(config, kafka, limits));
        } catch (RuntimeException e) {
            stores.close();
            throw e;
        }
        endOffsets = new KafkaEndOffsets(kafka, brokers);
        owners =
                new StreamsOwners(
                        folds::group,
                        served,
                        config.endpoint(),
                        endOffsets::timeSinceLastResponse,
                        this::isStalled);
        queries =
                new ObservedRoute(
                        new QueryService(
                                served,
                                endOffsets,
                                owners,
                                partition ->
                                        appendIdleTick(log, partition)
                                                .thenApply(LogPosition::offset)),
                        listener);
        try {
            server =
                    new QueryServer(config.listenEndpoint(), config.tls(), queries, config.cores());
        } catch (RuntimeException e) {
            queries.close();
            folds.close();
            stores.close();
            throw e;
        }
        try {
            folds.start();
        } catch (RuntimeException e) {
            server.close();
            queries.close();
            folds.close();
            stores.close();
            throw e;
        }

        lifecycles =
                LifecycleSweep.start(
                        served,
                        CommandLog.of(log),
                        System::currentTimeMillis,
                        config.rules().lifecycleEvery());
        var proposer =
                new SettingsProposer(
                        served, CommandLog.of(log), endpoint.toString(), config.rules().settings());
        monitor =
                new PartitionMonitor(
                        new EmptyOffsets(served, kafka),
                        new ClockMonitor(served, CommandLog.of(log), config.rules().downtimeMax()),
                        () -> {
                            countChunkPartitions();
                            proposer.step(folds.isPaused(), instances(), System.nanoTime());
                        });
    }

    /**
     * Starts the service. The topics must exist.
     *
     * @param log used for idle ticks and maintenance commands; it is not closed with the service
     * @param listener notified of every query
     * @param checkpoints used by a store that has no usable local state, from any thread
     */
    public static PlacementService start(
            PlacementConfig config,
            KafkaAccess kafka,
            EventLog log,
            QueryListener listener,
            CheckpointSource checkpoints,
            LocalBrokers brokers) {
        return new PlacementService(config, kafka, log, listener, checkpoints, brokers);
    }

    /**
     * Starts serving the archive to other processes.
     *
     * @param mayRead whether the role in a peer's certificate may read a topic
     */
    public void serveArchive(LogArchive archive, BiPredicate<String, Topic<?>> mayRead) {
        server.serve(new ArchiveEndpoint(archive, mayRead));
    }

    @Override
    public QueryEndpoint endpoint() {
        return endpoint;
    }

    @Override
    public boolean serves(MetadataTable table, int partition) {
        return served.serves(table, partition) && !owners.isDisplaced(table, partition);
    }

    @Override
    public boolean hasPeers() {
        return folds.group().size() > 1;
    }

    @Override
    public MetadataRoute queries() {
        return queries;
    }

    /**
     * Describes the startup progress. Returns empty once every partition has an owner on some
     * instance.
     */
    public Optional<String> startupProgress() {
        int partitions = 0;
        int owned = 0;
        try {
            for (MetadataTable table : MetadataTable.values()) {
                partitions += log.partitionCount(table.input());
                owned += owners.owners(table).size();
            }
        } catch (LogUnavailableException e) {
            return Optional.of("metadata cannot reach the brokers");
        }
        if (owned < partitions && folds.isPaused()) {
            return Optional.of("metadata is paused until 'cyxcloud recover' has finished");
        }
        return owned >= partitions
                ? Optional.empty()
                : Optional.of(
                        "%d of %d metadata partitions are ready, %s"
                                        .formatted(owned, partitions, restores.describe())
                                + stores.delay().map("; "::concat).orElse(""));
    }

    /**
     * Returns whether this instance does the work that one instance does for the whole cluster. It
     * is the owner of the bucket partition, unless it knows that the log has lost records. After a
     * pause, two instances can lead for a short time.
     */
    public boolean isLeader() {
        return served.applied(MetadataTable.BUCKETS).containsKey(0)
                && served.evidence().finding().isEmpty();
    }

    /** Returns whether this instance folds a partition of a state store. */
    public boolean owns(String store, int partition) {
        return Stream.of(MetadataTable.values())
                .filter(table -> AggregateKind.of(table).store().equals(store))
                .anyMatch(table -> served.applied(table).containsKey(partition));
    }

    /** Returns the reason why this instance cannot serve queries normally, or empty if it can. */
    public Optional<String> problem() {
        Optional<String> problem = folds.problem();
        if (problem.isPresent()) {
            return problem.map(text -> text + stores.delay().map("; "::concat).orElse(""));
        }
        if (served.inputs().keySet().stream().anyMatch(this::isStalled)) {
            return Optional.of("a stream thread has stalled");
        }
        Duration silence = endOffsets.timeSinceLastResponse();
        return silence.compareTo(StreamsOwners.SILENCE_MAX) < 0
                ? Optional.empty()
                : Optional.of("no response from any broker for " + silence.toSeconds() + " s");
    }

    /**
     * Returns the progress of each locally served partition. Omits partitions whose end offset
     * cannot be fetched in time.
     */
    public List<PartitionProgress> progress(Duration within) {
        List<CompletableFuture<PartitionProgress>> futures = new ArrayList<>();
        for (MetadataTable table : MetadataTable.values()) {
            served.applied(table)
                    .forEach((partition, applied) ->
                            futures.add(
                                    endOffsets
                                            .endOffset(table.input(), partition)
                                            .thenApply(end ->
                                                    new PartitionProgress(
                                                            table,
                                                            partition,
                                                            applied,
                                                            Math.max(0, end - 1 - applied)))));
        }
        CompletableFuture<Void> all =
                CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new));
        var _ =
                all.completeOnTimeout(null, within.toMillis(), TimeUnit.MILLISECONDS)
                        .exceptionally(_ -> null)
                        .join();
        return futures.stream()
                .filter(one -> one.state() == Future.State.SUCCESS)
                .map(CompletableFuture::resultNow)
                .toList();
    }

    /** Returns the rows of this instance's stores. */
    public LiveRows liveRows() {
        return stores::scan;
    }

    /** Opens a source of end offsets for another role. The caller closes it. */
    public static EndOffsetSource openEndOffsets(KafkaAccess kafka) {
        return new KafkaEndOffsets(kafka, LocalBrokers.NONE).withSlowRefresh();
    }

    /** Returns the consumer group id, with which changelogs and transactional ids start. */
    public static String applicationId() {
        return TopicPrefix.add(APPLICATION_ID);
    }

    /**
     * Blocks until no file of this instance holds a row whose deletion or replacement was committed
     * to a changelog before the call. Standbys first catch up, and the stores of tasks that have
     * moved away are deleted.
     *
     * @throws IOException if the brokers, the folds or a disk prevent it; call it again later
     */
    public void purgeStores() throws IOException, InterruptedException {
        stores.purge();
    }

    /**
     * Frees the partitions and the port for a successor, without waiting for the disk. Call {@link
     * #close} next.
     */
    public void abandon() {
        isAbandoned = true;
        served.abandon();
        folds.abandon(streams -> requireNonNull(clients).abandon(streams));
        Thread.ofPlatform().daemon().name("placement-close").start(this::stop);
    }

    @Override
    public void close() {
        if (!isAbandoned) {
            stop();
        }
    }

    private void stop() {
        monitor.close();
        lifecycles.close();
        backoff.close();
        if (hasPeers()) {
            folds.handOver();
        }
        server.close();
        folds.close();
        stores.close();

        queries.close();
    }

    private KafkaStreams newStreams(PlacementConfig config, KafkaAccess kafka, FoldLimits limits) {
        FoldClients clients =
                new FoldClients(applicationId(), served.evidence(), stores, this::liveBrokers);
        this.clients = clients;
        KafkaStreams streams =
                new KafkaStreams(
                        PlacementTopology.build(served, limits, clients, stores::supplier),
                        StreamsProperties.of(config, kafka),
                        clients);
        streams.setGlobalStateRestoreListener(restores);
        streams.setUncaughtExceptionHandler(failure -> {
            backoff.backoff(failure);
            return StreamThreadExceptionResponse.REPLACE_THREAD;
        });
        return streams;
    }

    private List<String> instances() {
        return folds.group().stream().map(one -> one.host() + ":" + one.port()).toList();
    }

    private boolean isStalled(TopicPartition input) {
        FoldClients running = clients;
        return running != null && running.isStalled(input);
    }

    private boolean isSettled() {
        return folds.problem().isEmpty();
    }

    private static StoreSettings storeSettings(PlacementConfig config) {
        return new StoreSettings(
                config.stateDir(),
                applicationId(),
                store -> DerivedTopics.changelog(applicationId(), store),
                Set.of(AggregateKind.MEMBERSHIP.store()),
                config.cacheBytes(),
                config.retention());
    }

    private KafkaAccess liveBrokers() {
        return endOffsets.liveBrokers();
    }

    /** Blocks while the brokers are away, so the stream threads use the last result. */
    private void countChunkPartitions() {
        chunkPartitionCount.accumulateAndGet(log.partitionCount(Topics.PLACEMENTS), Math::max);
    }

    private FoldLimits limits(PlacementRules rules, EventLog log) {
        return new FoldLimits(
                rules.membership(),
                GarbageLimits.DEFAULT,
                log.partitionCount(Topics.WITH_INITIAL_COUNT),
                chunkPartitionCount::get,
                partition -> sendIdleTick(log, partition),
                new KafkaEmittedOffsets(this::liveBrokers),
                new ListeningClock());
    }

    private static void sendIdleTick(EventLog log, int partition) {
        var _ =
                appendIdleTick(log, partition)
                        .exceptionally(failure -> {
                            LOG.warn(
                                    "failed to append an idle tick, so garbage collection is"
                                            + " delayed: {}",
                                    failure.toString());
                            return null;
                        });
    }

    /** Appends a command that only advances an object partition's time and its anchor. */
    public static CompletableFuture<LogPosition> appendIdleTick(EventLog log, int partition) {
        return log.append(
                Topics.OBJECT_COMMANDS,
                partition,
                RecordKeys.ofText("time"),
                new IdleTick(new CommandId(UUID.randomUUID())));
    }
}
