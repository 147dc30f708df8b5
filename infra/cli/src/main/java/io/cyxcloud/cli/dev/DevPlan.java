package io.cyxcloud.cli.dev;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.server.broker.BrokerDisk;
import io.cyxcloud.server.broker.BrokerServer;
import io.cyxcloud.server.config.ConfigLoader;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.machine.run.RoleSpec;
import io.cyxcloud.server.pki.CertificateAuthority;
import io.cyxcloud.server.roles.RoleKind;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Derives the roles of a development cluster and the configuration of each. */
final class DevPlan {
    private static final String ORIGIN = "dev";
    private static final int RACKS_PER_DATACENTER = 2;

    /** The default of {@code node.diskFreeMin}. */
    private static final long NODE_FREE_BYTES_MIN = 64L << 20;

    /** Shorter than the minimum that external brokers accept. */
    private static final String SESSION_TIMEOUT = "4s";

    /** Replication factor, if there are enough brokers. */
    private static final int REPLICAS_MAX = 3;

    /** Lower than for a standalone gateway, because the nodes share its memory. */
    private static final String BYTES_IN_FLIGHT = "128MiB";

    private final ConfigLoader base;
    private final DevDirectory directory;
    private final DevPorts ports;
    private final CertificateAuthority authority;

    DevPlan(
            ConfigLoader base,
            DevDirectory directory,
            DevPorts ports,
            CertificateAuthority authority) {
        this.directory = directory;
        this.ports = ports;
        this.authority = authority;
        this.base =
                withBrokers(base.copy(), ports)
                        .tls(DevDirectory.operator(directory.root()), ORIGIN)
                        .setIfAbsent("ingest.bytesInFlightMax", BYTES_IN_FLIGHT)
                        .setIfAbsent("placement.sessionTimeout", SESSION_TIMEOUT)
                        .set("broker.host", "127.0.0.1", ORIGIN)
                        .set("placement.host", "127.0.0.1", ORIGIN)
                        .set("cluster.nodesMin", String.valueOf(ports.nodes().size()), ORIGIN)
                        .set("placement.query", ports.queryServers(), ORIGIN)
                        .set("placement.standbys", standbys(ports), ORIGIN)
                        .set("repair.dataDir", directory.state("repair").toString(), ORIGIN)
                        .set("gateway.credentials", directory.credentials().toString(), ORIGIN)
                        .set("ingest.keyFile", directory.keyFile().toString(), ORIGIN)
                        .set(
                                "metrics.targetFile",
                                directory.metricsTarget("dev").toString(),
                                ORIGIN);
    }

    /** Returns the configuration that all roles share. */
    CyxConfig shared() {
        return base.load();
    }

    /** Returns a copy of the shared configuration, which has the operator's certificate. */
    ConfigLoader operator() {
        return base.copy();
    }

    List<RoleSpec> brokers() throws IOException {
        List<RoleSpec> brokers = new ArrayList<>();
        for (int i = 0; i < ports.brokers().size(); i++) {
            String name = name(RoleKind.BROKER, i);
            ConfigLoader config =
                    base.copy()
                            .set("broker.id", String.valueOf(i + 1), ORIGIN)
                            .set("broker.port", String.valueOf(ports.brokers().get(i)), ORIGIN)
                            .set(
                                    "broker.controllerPort",
                                    String.valueOf(ports.controllers().get(i)),
                                    ORIGIN)
                            .set("broker.dataDir", directory.broker(name).toString(), ORIGIN);
            if (ports.brokers().size() > 1) {
                config.set("broker.voters", voters(), ORIGIN)
                        .set("broker.clusterId", clusterId(), ORIGIN);
            }
            brokers.add(
                    new RoleSpec(
                            name, RoleKind.BROKER, withCertificate(config, PeerRole.BROKER, name)));
        }
        return List.copyOf(brokers);
    }

    List<RoleSpec> placements() throws IOException {
        List<RoleSpec> placements = new ArrayList<>();
        for (int i = 0; i < ports.placements().size(); i++) {
            String name = name(RoleKind.PLACEMENT, i);
            ConfigLoader config =
                    base.copy()
                            .set(
                                    "placement.port",
                                    String.valueOf(ports.placements().get(i)),
                                    ORIGIN)
                            .set("placement.dataDir", directory.state(name).toString(), ORIGIN);
            placements.add(
                    new RoleSpec(
                            name,
                            RoleKind.PLACEMENT,
                            withCertificate(config, PeerRole.PLACEMENT, name)));
        }
        return List.copyOf(placements);
    }

    List<RoleSpec> gateways() throws IOException {
        List<RoleSpec> gateways = new ArrayList<>();
        for (int i = 0; i < ports.gateways().size(); i++) {
            String name = name(RoleKind.GATEWAY, i);
            ConfigLoader config =
                    base.copy()
                            .set("gateway.port", String.valueOf(ports.gateways().get(i)), ORIGIN);
            if (shared().dev().console()) {
                config.setIfAbsent("gateway.console", String.valueOf(ports.console()));
            }
            gateways.add(
                    new RoleSpec(
                            name,
                            RoleKind.GATEWAY,
                            withCertificate(config, PeerRole.GATEWAY, name)));
        }
        return List.copyOf(gateways);
    }

    /** Returns a role's name: broker, broker-2 and so on. */
    static String name(RoleKind kind, int index) {
        return index == 0 ? kind.command() : kind.command() + "-" + (index + 1);
    }

    /** Without brokers of its own, the cluster uses the configured ones. */
    private static ConfigLoader withBrokers(ConfigLoader config, DevPorts ports) {
        return ports.brokers().isEmpty()
                ? config
                : config.set("kafka.bootstrapServers", ports.bootstrapServers(), ORIGIN)
                        .set("kafka.replicationFactor", String.valueOf(replicas(ports)), ORIGIN);
    }

    private static int replicas(DevPorts ports) {
        return Math.min(ports.brokers().size(), REPLICAS_MAX);
    }

    private static String standbys(DevPorts ports) {
        return ports.placements().size() > 1 ? "1" : "0";
    }

    private String voters() {
        List<String> voters = new ArrayList<>();
        for (int i = 0; i < ports.controllers().size(); i++) {
            voters.add((i + 1) + "@127.0.0.1:" + ports.controllers().get(i));
        }
        return String.join(",", voters);
    }

    private String clusterId() throws IOException {
        Path file = directory.clusterId();
        if (!Files.exists(file)) {
            DurableFiles.replace(file, BrokerServer.newClusterId() + "\n");
        }
        return Files.readString(file).strip();
    }

    RoleSpec repair() throws IOException {
        String name = RoleKind.REPAIR.command();
        return new RoleSpec(
                name, RoleKind.REPAIR, withCertificate(base.copy(), PeerRole.REPAIR, name));
    }

    RoleSpec console() throws IOException {
        String name = RoleKind.CONSOLE.command();
        ConfigLoader config =
                base.copy()
                        .set("console.host", "127.0.0.1", ORIGIN)
                        .set("console.port", String.valueOf(ports.console()), ORIGIN);
        return new RoleSpec(
                name, RoleKind.CONSOLE, withCertificate(config, PeerRole.CONSOLE, name));
    }

    /** Returns the projection role, which uses the configured database or else the embedded one. */
    RoleSpec projection() throws IOException {
        String name = RoleKind.PROJECTION.command();
        ConfigLoader config =
                base.copy()
                        .setIfAbsent("projection.jdbcUrl", DevDatabase.jdbcUrl(ports.database()));
        return new RoleSpec(
                name, RoleKind.PROJECTION, withCertificate(config, PeerRole.PROJECTION, name));
    }

    RoleSpec notifications() throws IOException {
        String name = RoleKind.NOTIFICATIONS.command();
        return new RoleSpec(
                name,
                RoleKind.NOTIFICATIONS,
                withCertificate(base.copy(), PeerRole.NOTIFICATIONS, name));
    }

    /**
     * Returns the storage nodes. Fourteen are split 4/4/3/3 over four datacenters with two racks
     * each.
     */
    List<RoleSpec> nodes() throws IOException {
        List<RoleSpec> nodes = new ArrayList<>();
        long diskBytes = Files.getFileStore(directory.root()).getTotalSpace();
        long capacity = nodeCapacityBytes(diskBytes);
        // The nodes share a file system with the broker, and must stop filling it first.
        long freeMin =
                Math.max(
                        NODE_FREE_BYTES_MIN,
                        2
                                * BrokerDisk.freeBytesMin(
                                        diskBytes, shared().kafka().diskFreeMin().bytes()));
        int datacenters = shared().dev().datacenters();
        for (int dc = 0; dc < datacenters; dc++) {
            for (int i = 0; i < nodesIn(dc, datacenters); i++) {
                String datacenter = "dc" + (dc + 1);
                String id = datacenter + "-n" + (i + 1);
                ConfigLoader config =
                        base.copy()
                                .set("node.id", id, ORIGIN)
                                .set("node.datacenter", datacenter, ORIGIN)
                                .set("node.rack", "r" + (i % RACKS_PER_DATACENTER + 1), ORIGIN)
                                .set("node.host", "127.0.0.1", ORIGIN)
                                .set(
                                        "node.port",
                                        String.valueOf(ports.nodes().get(nodes.size())),
                                        ORIGIN)
                                .set("node.dataDir", directory.node(id).toString(), ORIGIN)
                                .set("node.capacity", String.valueOf(capacity), ORIGIN)
                                .setIfAbsent("node.diskFreeMin", String.valueOf(freeMin));
                nodes.add(
                        new RoleSpec(
                                id, RoleKind.NODE, withCertificate(config, PeerRole.NODE, id)));
            }
        }
        return List.copyOf(nodes);
    }

    private int nodesIn(int datacenter, int datacenters) {
        int count = ports.nodes().size();
        return count / datacenters + (datacenter < count % datacenters ? 1 : 0);
    }

    /** A share of the whole disk: a share of its free space would shrink with every restart. */
    private long nodeCapacityBytes(long diskBytes) {
        long configured = shared().dev().nodeCapacity().bytes();
        return configured > 0 ? configured : diskBytes / ports.nodes().size();
    }

    private ConfigLoader withCertificate(ConfigLoader config, PeerRole role, String name)
            throws IOException {
        TlsFiles files = authority.issueIfAbsent(new PeerIdentity(role, name), List.of());
        return config.tls(files, ORIGIN);
    }
}
