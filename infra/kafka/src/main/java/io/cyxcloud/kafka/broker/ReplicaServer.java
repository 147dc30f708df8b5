package io.cyxcloud.kafka.broker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import kafka.cluster.Partition;
import kafka.server.BrokerLifecycleManager;
import kafka.server.ControllerServer;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.server.SharedServer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.raft.QuorumConfig;
import org.apache.kafka.server.fault.FaultHandler;
import org.apache.kafka.server.fault.LoggingFaultHandler;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;

/**
 * A broker and its controller in a dynamic quorum, as one of several in this process. Unlike {@code
 * KafkaRaftServer}, it reports a fatal error instead of halting the process, and its two parts stop
 * separately. It starts once.
 *
 * <p>Thread-safe. {@link #open}, {@link #start} and the {@code stop} methods block for as long as
 * the disk does, and need threads that are used for nothing else.
 */
public final class ReplicaServer {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaServer.class);
    private static final ListenerName CONTROLLER =
            new ListenerName(BrokerServer.CONTROLLER_LISTENER);

    /** How long the broker waits for the controller to move its partitions' leadership. */
    private static final Duration HANDOVER_MAX = Duration.ofSeconds(3);

    /** The user of a replica. It is called on Kafka's threads and must not block. */
    public interface Owner {
        /** Reports new metadata or a new active controller. */
        void changed();

        /** Reports that the replica must be stopped. It may be called more than once. */
        void failed(String reason);

        /** Returns the replicas of a new partition, in order of preference. */
        List<Integer> assignment(List<Integer> voters, int partition);

        /** Returns a new topic's {@code min.insync.replicas}. */
        int minInSync(List<Integer> voters);
    }

    private final int id;
    private final Path directory;
    private final Owner owner;
    private final BrokerReserve reserve;
    private final CommitMarks.Writer marks;
    private final SharedServer shared;
    private final ControllerServer controller;
    private final kafka.server.BrokerServer broker;
    private final ReplicaSockets sockets = new ReplicaSockets();
    private final DormantThreads dormant = new DormantThreads();
    private final Map<String, Long> failedFetches = new ConcurrentHashMap<>();
    private final CompletableFuture<Boolean> metadataLoaded = new CompletableFuture<>();
    private volatile @Nullable Journal journal;
    private volatile MetadataImage metadata = MetadataImage.EMPTY;
    private volatile @Nullable KafkaRaftClient<?> raft;

    private ReplicaServer(KafkaConfig config, Path directory, BrokerReserve reserve, Owner owner)
            throws IOException {
        this.id = config.nodeId();
        this.directory = directory;
        this.owner = owner;
        this.reserve = reserve;
        var directories = KafkaRaftServer.initializeLogDirs(config, LOG, "");
        this.shared =
                new SharedServer(
                        config,
                        directories._1(),
                        Time.SYSTEM,
                        new Metrics(),
                        CompletableFuture.completedFuture(Map.of()),
                        QuorumConfig.parseBootstrapServers(
                                config.quorumConfig().bootstrapServers()),
                        this::faultHandler,
                        sockets);
        this.broker = new ExtendedBroker(shared, () -> journal);
        this.controller =
                new ControllerServer(shared, KafkaRaftServer.configSchema(), directories._2()) {
                    @Override
                    public @Nullable Controller controller() {
                        Controller created = super.controller();
                        return created == null
                                ? null
                                : ControllerPolicy.wrap(created, ReplicaServer.this, owner);
                    }
                };
        this.marks = new CommitMarks.Writer(directory);
    }

    /**
     * Prepares a replica on a formatted directory, without opening its logs or ports.
     *
     * @throws IOException if the directory is unusable or its disk is full
     */
    public static ReplicaServer open(ReplicaSetting setting, Owner owner) throws IOException {
        ExitContainment.enter(owner::failed);
        BrokerDirectory directory = new BrokerDirectory(setting.directory());
        int id =
                directory
                        .nodeId()
                        .orElseThrow(() -> new IOException(directory.path() + " is not formatted"));
        BrokerReserve reserve = new BrokerReserve(directory.path());
        reserve.requireSpace();
        var _ = directory.recover();
        return new ReplicaServer(configure(setting, id), directory.path(), reserve, owner);
    }

    /** The lock keeps Kafka's static initializers, which depend on each other, on one thread. */
    private static synchronized KafkaConfig configure(ReplicaSetting setting, int id) {
        KafkaConfig config =
                KafkaConfig.fromProps(BrokerServer.replicaProperties(setting, id), false);
        KafkaYammerMetrics.INSTANCE.configure(config.originals());
        KafkaYammerMetrics.defaultRegistry().removeListener(MeterTicks.STOPPED);
        KafkaYammerMetrics.defaultRegistry().addListener(MeterTicks.STOPPED);
        RequestHistograms.register();
        var _ = KafkaRaftServer.configSchema();
        return config;
    }

    /**
     * Returns once the broker accepts clients, which needs a quorum. The calling thread needs a
     * thread group of its own.
     *
     * @throws IOException if the journal cannot be created, or a stray partition cannot be deleted
     * @throws RuntimeException if that fails or is {@linkplain #abortStart aborted}
     */
    public void start() throws IOException {
        ExitContainment.enter(owner::failed);
        controller.startup();
        KafkaRaftClient<?> client = shared.raftManager().client();
        raft = client;
        var _ = shared.loader().installPublishers(List.of(new Publisher(new RaftBuffers(client))));
        // Without the journal, which is only faster, a broker can start on a full disk.
        if (Files.getFileStore(directory).getUsableSpace() > 4L * JournalFile.SIZE_BYTES) {
            journal = new Journal(JournalFile.create(directory), owner::failed);
        }
        broker.startup();
        var tracker = new CommitTracker(broker.replicaManager(), marks, owner::failed);
        var _ = shared.loader().installPublishers(List.of(tracker));
        reserve.start();
        dormant.adopt();
        new BrokerDirectory(directory).deleteStrayPartitions();
    }

    /** Ends the wait of {@link #start} for a quorum. Repeat it until that call has returned. */
    public void abortStart() {
        BrokerLifecycleManager lifecycle = broker.lifecycleManager();
        if (lifecycle != null) {
            lifecycle.beginShutdown();
        }
    }

    /**
     * Hands over the broker's partitions and closes its logs. If that succeeds, a restart does not
     * wait for the old session to expire.
     */
    public void stopBroker() {
        ExitContainment.enter(owner::failed);
        reserve.close();
        dormant.close();
        KafkaRaftClient<?> client = raft;
        // After leaveQuorum, the broker would not learn of a handover, and would serve stale reads.
        boolean hasQuorum =
                client != null
                        && !client.isShuttingDown()
                        && client.isRunning()
                        && client.leaderAndEpoch().leaderId().isPresent();
        broker.shutdown(hasQuorum ? HANDOVER_MAX : Duration.ZERO);
    }

    /**
     * Ends the clients' connections after the handover. Repeat it while {@link #stopBroker} runs.
     */
    public void endConnections() {
        Optional.ofNullable(broker.socketServer()).ifPresent(BrokerConnections::endStopping);
    }

    /** Stops the controller, after the broker. A leader waits up to 5 s for a successor. */
    public void stopController() {
        ExitContainment.enter(owner::failed);
        try (marks;
                var _ = journal) {
            controller.shutdown();
        } catch (IOException e) {
            LOG.warn("failed to close the files of broker {}: {}", id, e.toString());
        }
    }

    /** Stops voting and leading at once, also while {@link #stopController} waits. */
    public void leaveQuorum() {
        KafkaRaftClient<?> client = raft;
        if (client != null) {
            var _ = client.shutdown(0);
        }
    }

    /** Frees the ports for good, even if the shutdown hangs. */
    public void closePorts() {
        sockets.close();
    }

    /** Returns a number that changes when records are synced; always, without a journal. */
    public long syncMark() {
        Journal own = journal;
        return own == null ? System.nanoTime() : own.syncCount();
    }

    /**
     * Returns the time that each sync of the last seconds has taken at least; 0 if they were few.
     */
    public long sustainedSyncMs() {
        Journal own = journal;
        return own == null ? 0 : own.sustainedSyncMs();
    }

    public int id() {
        return id;
    }

    /**
     * Returns a partition's high watermark, if this started broker leads it in an epoch and has
     * committed the records of earlier ones. Takes no lock, because its holder may wait for the
     * disk.
     */
    public OptionalLong endOffset(TopicPartition name, int leaderEpoch) {
        return OptionConverters.toJava(broker.replicaManager().onlinePartition(name))
                .map(partition -> endOffset(partition, leaderEpoch))
                .orElse(OptionalLong.empty());
    }

    private static OptionalLong endOffset(Partition partition, int leaderEpoch) {
        int epochBefore = partition.getLeaderEpoch();
        var log = partition.leaderLogIfLocal();
        var epochStart = partition.leaderEpochStartOffsetOpt();
        if (epochBefore != leaderEpoch || log.isEmpty() || epochStart.isEmpty()) {
            return OptionalLong.empty();
        }
        long end = log.get().highWatermark();
        return end >= (Long) epochStart.get() && partition.getLeaderEpoch() == leaderEpoch
                ? OptionalLong.of(end)
                : OptionalLong.empty();
    }

    /**
     * Returns whether this started broker has a replica that knows no later leader epoch. Takes no
     * lock.
     */
    public boolean confirms(TopicPartition name, int leaderEpoch) {
        return broker.replicaManager()
                .onlinePartition(name)
                .exists(partition ->
                        partition.getLeaderEpoch() >= 0
                                && partition.getLeaderEpoch() <= leaderEpoch);
    }

    /**
     * Removes the members with the given client ids from a group, if this started broker
     * coordinates it. Does not block. If it fails, they stay until their sessions expire.
     */
    public void evict(String group, Predicate<String> clientIds) {
        try {
            var _ = GroupEviction.evict(broker.groupCoordinator(), group, clientIds);
        } catch (KafkaException e) {
            LOG.debug("broker {} is stopping", id, e);
        }
    }

    /** Returns the latest committed metadata; empty until this replica has caught up once. */
    public LogMetadata metadata() {
        return new LogMetadata(metadata);
    }

    /** Returns whether a controller votes, as far as this replica knows. */
    public boolean isVoter(int nodeId) {
        KafkaRaftClient<?> client = raft;
        return client != null && client.voterNode(nodeId, CONTROLLER).isPresent();
    }

    public boolean isActiveController() {
        KafkaRaftClient<?> client = raft;
        return client != null && client.leaderAndEpoch().isLeader(id);
    }

    /** Returns whether the broker has lost its registration. It registers only when it starts. */
    public boolean isUnregistered() {
        BrokerLifecycleManager lifecycle = broker.lifecycleManager();
        // A broker's epoch is the offset of its registration.
        long epoch = lifecycle == null ? -1 : lifecycle.brokerEpoch();
        MetadataImage image = metadata;
        return epoch >= 0 && image.offset() > epoch && image.cluster().broker(id) == null;
    }

    /**
     * Returns the partitions that the started broker has stopped copying after an error. Kafka
     * tries again only when their leader changes.
     */
    public Set<TopicPartition> abandonedPartitions() {
        return CollectionConverters.asJava(
                broker.replicaManager().replicaFetcherManager().failedPartitions().partitions());
    }

    /**
     * Returns the topics that this started broker has failed to read since the last call, and those
     * in which a follower cannot keep up with it. Damage has both effects.
     */
    public Set<String> troubledTopics() {
        Set<String> troubled = new HashSet<>();
        abandonedPartitions().forEach(partition -> troubled.add(partition.topic()));
        for (TopicImage topic : metadata.topics().topicsById().values()) {
            long failedCount =
                    broker.brokerTopicStats()
                            .topicStats(topic.name())
                            .failedFetchRequestRate()
                            .count();
            Long before = failedFetches.put(topic.name(), failedCount);
            if (failedCount > Objects.requireNonNullElse(before, 0L)
                    || topic.partitions().values().stream()
                            .anyMatch(one ->
                                    one.leader == id && one.isr.length < one.replicas.length)) {
                troubled.add(topic.name());
            }
        }
        return troubled;
    }

    CompletableFuture<Boolean> metadataLoaded() {
        return metadataLoaded;
    }

    private FaultHandler faultHandler(String name, boolean fatal, Runnable action) {
        FaultHandler logging = new LoggingFaultHandler(name, action);
        if (!fatal) {
            return logging;
        }
        return (message, cause) -> {
            leaveQuorum(); // a controller whose state is in doubt must not decide anything
            owner.failed(name + ": " + message + (cause == null ? "" : " (" + cause + ")"));
            return logging.handleFault(message, cause);
        };
    }

    private final class Publisher implements MetadataPublisher {
        private final RaftBuffers buffers;

        Publisher(RaftBuffers buffers) {
            this.buffers = buffers;
        }

        @Override
        public String name() {
            return "LogReplica";
        }

        @Override
        public void onControllerChange(LeaderAndEpoch leader) {
            owner.changed();
        }

        @Override
        public void onMetadataUpdate(
                MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
            metadata = image;
            metadataLoaded.complete(true);
            buffers.releaseSoon();
            owner.changed();
        }

        @Override
        public void close() {}
    }
}
