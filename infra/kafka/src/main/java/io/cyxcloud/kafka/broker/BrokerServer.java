package io.cyxcloud.kafka.broker;

import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.kafka.access.RoleAuthorizer;
import io.cyxcloud.runtime.access.ClusterTls;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.MachineConfig;
import io.cyxcloud.runtime.config.ResourceBudget;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.BrokerSecurity;
import io.cyxcloud.runtime.process.FileOwners;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.raft.QuorumConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Kafka broker and its KRaft controller, embedded in this process. A new data directory is
 * formatted on first start, which also fixes the cluster id. One instance per process.
 *
 * <p>This class also has the settings of every other broker of ours; see {@link ReplicaServer}.
 */
public final class BrokerServer implements AutoCloseable {
    private static final int SEGMENT_BYTES = 64 << 20;
    private static final Logger LOG = LoggerFactory.getLogger(BrokerServer.class);

    /** The replication factor, if there are enough brokers. */
    private static final int REPLICAS_MAX = 3;

    /**
     * How long a transaction's completion waits for an unresponsive broker before trying the new
     * leader. The stream thread blocks meanwhile, and during a rebalance all others wait for it.
     */
    private static final String PEER_TIMEOUT_MS = "5000";

    /** The smallest segment that holds any record. */
    private static final String SMALL_SEGMENT_BYTES = String.valueOf(Topics.RECORD_BYTES_MAX);

    /** The name of the listener on which controllers and brokers reach a controller. */
    public static final String CONTROLLER_LISTENER = "CONTROLLER";

    /**
     * If the active controller's machine is lost, its partitions get new leaders after the fetch
     * timeout, an election and a session timeout: about 4.5 s. The session must outlast a heartbeat
     * interval plus the lease under which readers trust a leader.
     */
    private static final Map<String, String> REPLICA_FAILOVER =
            Map.ofEntries(
                    Map.entry("controller.quorum.fetch.timeout.ms", "1500"),
                    Map.entry("controller.quorum.request.timeout.ms", "1500"),
                    Map.entry("controller.quorum.election.timeout.ms", "500"),
                    Map.entry("controller.quorum.append.linger.ms", "5"),
                    Map.entry("broker.session.timeout.ms", "3000"),
                    Map.entry("broker.heartbeat.interval.ms", "500"),
                    // a broker must find the new controller before its own session expires
                    Map.entry("socket.connection.setup.timeout.ms", "1000"),
                    Map.entry("socket.connection.setup.timeout.max.ms", "1000"),
                    Map.entry("request.timeout.ms", "3000"),
                    Map.entry("controller.socket.timeout.ms", "3000"),
                    // a follower whose disk hangs still sends heartbeats
                    Map.entry("replica.lag.time.max.ms", "5000"),
                    Map.entry("replica.socket.timeout.ms", "5000"),
                    // a partition with a new leader waits this long for a fetch that is in flight
                    Map.entry("replica.fetch.wait.max.ms", "1000"),
                    Map.entry("replica.fetch.backoff.ms", "100"));

    /** Three replicas share a small heap, and every idle thread wakes three times a second. */
    private static final Map<String, String> REPLICA_FOOTPRINT =
            Map.ofEntries(
                    Map.entry("num.network.threads", threads(1)),
                    Map.entry("num.io.threads", threads(3)),
                    Map.entry("group.coordinator.threads", "1"),
                    Map.entry("log.cleaner.dedupe.buffer.size", "4194304"),
                    Map.entry("offsets.load.buffer.size", "1048576"),
                    Map.entry("transaction.state.log.load.buffer.size", "1048576"),
                    Map.entry("log.retention.check.interval.ms", "5000"),
                    // each checkpoint takes four flushes, and the commit marks are more recent
                    Map.entry("replica.high.watermark.checkpoint.interval.ms", "300000"),
                    Map.entry("log.flush.offset.checkpoint.interval.ms", "300000"),
                    Map.entry("log.flush.start.offset.checkpoint.interval.ms", "300000"),
                    Map.entry("offsets.topic.num.partitions", "1"),
                    Map.entry("transaction.state.log.num.partitions", "1"),
                    // the replicas of one process would overwrite each other's JMX names
                    Map.entry("metric.reporters", ""),
                    Map.entry("metrics.jmx.exclude", ".*"));

    /** Work on the directory of a broker that has crashed. */
    public interface CrashRepair {
        void run(Path directory) throws IOException;
    }

    private final KafkaRaftServer server;
    private final BrokerReserve reserve;

    private BrokerServer(KafkaRaftServer server, BrokerReserve reserve) {
        this.server = server;
        this.reserve = reserve;
    }

    /** Throws {@link OperatorException} if the settings of a separate broker are invalid. */
    public static void check(CyxConfig.Broker config) {
        if (!config.clusterId().matches("|[A-Za-z0-9_-]{22}")) {
            throw new OperatorException(
                    "broker.clusterId: expected 22 characters of A-Z, a-z, 0-9, _ and -");
        }
        Set<Integer> voters;
        try {
            voters = QuorumConfig.parseVoterIds(config.voters());
        } catch (ConfigException | IllegalArgumentException e) {
            throw new OperatorException("broker.voters: expected id@host:controllerPort", e);
        }
        if (!voters.isEmpty() && !voters.contains(config.id())) {
            throw new OperatorException(
                    "broker.voters: expected an entry for broker.id " + config.id());
        }
        if (config.voters().size() > 1 && config.clusterId().isEmpty()) {
            throw new OperatorException(
                    "broker.clusterId must be set to the same value on all brokers");
        }
    }

    /**
     * Starts the broker and returns once it accepts clients. All listeners require mutual TLS, with
     * a certificate of the broker role.
     */
    public static BrokerServer start(CyxConfig settings, CrashRepair repair) {
        CyxConfig.Broker config = settings.broker();
        Path directory = settings.machine().brokerDir().toAbsolutePath();
        BrokerDirectory files = new BrokerDirectory(directory);
        Set<String> topicIds;
        BrokerReserve reserve;
        try {
            FileOwners.createTrusted(directory);
            reserve = new BrokerReserve(directory);
            reserve.awaitSpace();
            if (!files.recover()) {
                format(config, directory);
            } else if (!files.isStoppedCleanly()) {
                repair.run(directory);
            }
            files.requireNoStrayPartitions();
            topicIds = files.topicIds();
        } catch (IOException e) {
            throw new OperatorException(
                    "cannot write to the broker directory " + directory + ": " + e, e);
        }
        Properties properties = properties(config, settings.machine(), directory);
        properties.putAll(security(settings.tls().files()));
        RequestHistograms.register();
        KafkaRaftServer server =
                new KafkaRaftServer(KafkaConfig.fromProps(properties, false), Time.SYSTEM);
        ExtendedBroker.install(server);
        server.startup();
        try {
            files.resolveStrayPartitions(topicIds);
        } catch (IOException | OperatorException e) {
            server.shutdown();
            throw new OperatorException("the broker cannot start: " + e.getMessage(), e);
        }
        LOG.info("broker listens on {}", properties.get("listeners"));
        reserve.start();
        return new BrokerServer(server, reserve);
    }

    /** Generates the id for a new Kafka cluster. */
    static String newClusterId() {
        return Uuid.randomUuid().toString();
    }

    /** Shuts down gracefully, flushing the logs and marking them clean. */
    @Override
    public void close() {
        reserve.close();
        server.shutdown();
        server.awaitShutdown();
    }

    /** Formats the directory atomically. */
    public static void format(CyxConfig.Broker config, Path directory) throws IOException {
        new BrokerDirectory(directory)
                .formatStatic(
                        config.clusterId().isEmpty() ? newClusterId() : config.clusterId(),
                        config.id());
    }

    private static Map<String, String> security(TlsFiles tls) {
        Map<String, String> security = RoleAuthorizer.brokerProperties(tls);
        String problem;
        try {
            PeerIdentity own = ClusterTls.server(security).identity();
            if (own.role() == PeerRole.BROKER) {
                return security;
            }
            problem = tls.certificate() + " is for " + own;
        } catch (UncheckedIOException e) {
            problem = BrokerSecurity.reason(e);
        }
        throw new OperatorException(
                "the broker needs its own certificate, but %s: set tls.* to files from 'cyxcloud pki issue --role broker'"
                        .formatted(problem));
    }

    private static Properties properties(
            CyxConfig.Broker config, MachineConfig machine, Path directory) {
        String controller = machine.roleAddress() + ":" + config.controllerPort();
        int brokers = Math.max(1, config.voters().size());
        Properties properties = common(config.id(), directory, Math.min(brokers, REPLICAS_MAX));
        properties.putAll(
                Map.of(
                        "controller.quorum.voters",
                        brokers > 1
                                ? String.join(",", config.voters())
                                : config.id() + "@" + controller,
                        "listeners",
                        "CLIENT://%s:%d,%s://%s"
                                .formatted(
                                        machine.roleAddress(),
                                        machine.portOr(CyxConfig.Broker.PORT),
                                        CONTROLLER_LISTENER,
                                        controller),
                        // an unresponsive broker loses leadership after this time, and a restarted
                        // broker waits this long for its old session to expire
                        "broker.session.timeout.ms",
                        brokers > 1 ? "6000" : "3000",
                        "broker.heartbeat.interval.ms",
                        brokers > 1 ? "1000" : "500",
                        // a single broker has no peer to hand leadership to
                        "controlled.shutdown.enable",
                        String.valueOf(brokers > 1)));
        if (brokers > 1) {
            properties.setProperty("request.timeout.ms", PEER_TIMEOUT_MS);
            properties.setProperty("controller.socket.timeout.ms", PEER_TIMEOUT_MS);
        }
        if (!machine.rack().isEmpty()) {
            properties.setProperty("broker.rack", machine.rack());
        }
        return properties;
    }

    /**
     * Returns the settings of a {@link ReplicaServer}. Its {@link ControllerPolicy} overrides the
     * replication of every new topic.
     */
    static Properties replicaProperties(ReplicaSetting replica, int id) {
        Properties properties = common(id, replica.directory(), 1);
        properties.putAll(security(replica.tls()));
        String listeners = "CLIENT://%s," + CONTROLLER_LISTENER + "://%s,EXTERNAL://%s";
        String bind = replica.bindAddress();
        properties.putAll(
                Map.of(
                        "listeners",
                        listeners.formatted(
                                new ReplicaSetting.Address(bind, replica.internal().port()),
                                new ReplicaSetting.Address(bind, replica.controller().port()),
                                new ReplicaSetting.Address(bind, replica.external().port())),
                        "advertised.listeners",
                        listeners.formatted(
                                replica.internal(), replica.controller(), replica.external()),
                        "controller.quorum.bootstrap.servers",
                        String.join(",", replica.controllers()),
                        "broker.rack",
                        replica.name()));
        properties.putAll(REPLICA_FAILOVER);
        properties.putAll(REPLICA_FOOTPRINT);
        return properties;
    }

    private static String threads(int onSmallMachine) {
        return String.valueOf(onSmallMachine * ResourceBudget.ofProcess().scale());
    }

    private static Properties common(int id, Path directory, int replicaCount) {
        String replicas = String.valueOf(replicaCount);
        String replicasInSyncMin = String.valueOf(replicaCount / 2 + 1);
        Properties properties = new Properties();
        properties.putAll(
                Map.ofEntries(
                        Map.entry("process.roles", "broker,controller"),
                        Map.entry("node.id", String.valueOf(id)),
                        Map.entry("controller.listener.names", CONTROLLER_LISTENER),
                        Map.entry(
                                "listener.security.protocol.map",
                                "CLIENT:SSL,EXTERNAL:SSL," + CONTROLLER_LISTENER + ":SSL"),
                        Map.entry("inter.broker.listener.name", "CLIENT"),
                        Map.entry("log.dirs", directory.toString()),
                        Map.entry("log.segment.bytes", String.valueOf(SEGMENT_BYTES)),
                        // truncated segments stay on disk until the next check, which is cheap
                        Map.entry("log.retention.check.interval.ms", "2000"),
                        Map.entry("log.initial.task.delay.ms", "2000"),
                        Map.entry("log.index.size.max.bytes", "1048576"),
                        // Sync every batch before it is acknowledged or visible to consumers. As
                        // a broker default it also covers existing topics, changelogs, consumer
                        // offsets and transaction state, so no transaction survives in part.
                        Map.entry("log.flush.interval.messages", "1"),
                        Map.entry("auto.create.topics.enable", "false"),
                        Map.entry("default.replication.factor", replicas),
                        Map.entry("min.insync.replicas", replicasInSyncMin),
                        Map.entry("offsets.topic.replication.factor", replicas),
                        Map.entry("offsets.topic.num.partitions", "4"),
                        // Kafka compacts only closed segments, and its default size for these is
                        // 100 MiB
                        Map.entry("offsets.topic.segment.bytes", SMALL_SEGMENT_BYTES),
                        Map.entry("transaction.state.log.segment.bytes", SMALL_SEGMENT_BYTES),
                        // 8 MiB is the minimum; by default the metadata log keeps a segment of 1
                        // GiB
                        Map.entry("metadata.log.segment.bytes", "8388608"),
                        Map.entry("metadata.log.max.record.bytes.between.snapshots", "4194304"),
                        Map.entry("metadata.max.retention.bytes", "16777216"),
                        Map.entry("transaction.state.log.replication.factor", replicas),
                        Map.entry("transaction.state.log.num.partitions", "4"),
                        Map.entry("transaction.state.log.min.isr", replicasInSyncMin),
                        // a killed process's open transactions block the next owner of its
                        // partitions
                        Map.entry(
                                "transaction.abort.timed.out.transaction.cleanup.interval.ms",
                                "1000"),
                        Map.entry("share.coordinator.state.topic.replication.factor", replicas),
                        Map.entry("share.coordinator.state.topic.min.isr", replicasInSyncMin),
                        // the partitions of a killed process wait this long for a new owner
                        Map.entry("group.min.session.timeout.ms", "3000"),
                        Map.entry("group.streams.min.session.timeout.ms", "5000"),
                        Map.entry("group.streams.session.timeout.ms", "8000"),
                        // members receive assignments through heartbeats, and startup takes two or
                        // three
                        Map.entry("group.streams.min.heartbeat.interval.ms", "300"),
                        Map.entry("group.streams.heartbeat.interval.ms", "300"),
                        // do not wait for more members when a group first forms
                        Map.entry("group.initial.rebalance.delay.ms", "0"),
                        Map.entry("group.streams.initial.rebalance.delay.ms", "0"),
                        // otherwise the controller writes and syncs an empty record twice a second
                        Map.entry("metadata.max.idle.interval.ms", "0"),
                        // by default a broker exits when its peers take over a minute to start
                        Map.entry(
                                "initial.broker.registration.timeout.ms",
                                String.valueOf(Integer.MAX_VALUE)),
                        // sized by the kernel: small fixed buffers drop packets on loopback
                        Map.entry("socket.send.buffer.bytes", "-1"),
                        Map.entry("socket.receive.buffer.bytes", "-1"),
                        Map.entry("replica.socket.receive.buffer.bytes", "-1"),
                        Map.entry("num.network.threads", threads(2)),
                        // a request handler blocks while it syncs
                        Map.entry("num.io.threads", threads(8)),
                        Map.entry("num.recovery.threads.per.data.dir", "2"),
                        Map.entry("background.threads", "2"),
                        // the default cleaner buffer takes 128 MiB of the heap
                        Map.entry("log.cleaner.dedupe.buffer.size", "16777216"),
                        Map.entry("message.max.bytes", String.valueOf(Topics.RECORD_BYTES_MAX))));
        return properties;
    }
}
