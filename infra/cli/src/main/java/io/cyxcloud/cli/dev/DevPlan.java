package io.cyxcloud.cli.dev;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.server.broker.BrokerServer;
import io.cyxcloud.server.config.ConfigLoader;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.machine.run.RolePlan;
import io.cyxcloud.server.machine.run.RolePlan.Place;
import io.cyxcloud.server.machine.run.RoleSpec;
import io.cyxcloud.server.pki.CertificateAuthority;
import io.cyxcloud.server.roles.RoleKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The preset of {@code dev}: the names, addresses and directories of its roles. */
final class DevPlan {
    private static final String ORIGIN = "dev";
    private static final String HOST = "127.0.0.1";
    private static final int RACKS_PER_DATACENTER = 2;

    /** Shorter than the minimum that external brokers accept. */
    private static final String SESSION_TIMEOUT = "4s";

    /** Replication factor, if there are enough brokers. */
    private static final int REPLICAS_MAX = 3;

    /** Lower than for a standalone gateway, because the nodes share its memory. */
    private static final String BYTES_IN_FLIGHT = "128MiB";

    private final ConfigLoader base;
    private final DevDirectory directory;
    private final DevPorts ports;
    private final CyxConfig shared;
    private final RolePlan roles;

    DevPlan(
            ConfigLoader base,
            DevDirectory directory,
            DevPorts ports,
            CertificateAuthority authority) {
        this.directory = directory;
        this.ports = ports;
        this.base =
                withBrokers(base.copy(), ports)
                        .tls(DevDirectory.operator(directory.root()), ORIGIN)
                        .setIfAbsent("ingest.bytesInFlightMax", BYTES_IN_FLIGHT)
                        .setIfAbsent("placement.sessionTimeout", SESSION_TIMEOUT)
                        .set("broker.host", HOST, ORIGIN)
                        .set("placement.host", HOST, ORIGIN)
                        .set("cluster.nodesMin", String.valueOf(ports.nodes().size()), ORIGIN)
                        .set("placement.query", ports.queryServers(), ORIGIN)
                        .set(
                                "placement.standbys",
                                String.valueOf(RolePlan.standbys(ports.placements().size())),
                                ORIGIN)
                        .set(
                                "gateway.credentials",
                                directory.secrets().credentials().toString(),
                                ORIGIN)
                        .set("ingest.keyFile", directory.secrets().keyFile().toString(), ORIGIN)
                        .set(
                                "metrics.targetFile",
                                directory.metricsTarget("dev").toString(),
                                ORIGIN);
        this.shared = this.base.load();
        this.roles =
                new RolePlan(
                        ORIGIN,
                        shared,
                        this.base::copy,
                        subject -> authority.issueIfAbsent(subject, List.of()));
    }

    /** Returns the configuration that all roles share. */
    CyxConfig shared() {
        return shared;
    }

    /** Returns a copy of the shared configuration, which has the operator's certificate. */
    ConfigLoader operator() {
        return base.copy();
    }

    /** Returns all roles, and issues their certificates. */
    List<RoleSpec> roles() throws IOException {
        List<RoleSpec> all = new ArrayList<>();
        for (int i = 0; i < ports.brokers().size(); i++) {
            all.add(broker(i));
        }
        for (int i = 0; i < ports.placements().size(); i++) {
            String name = name(RoleKind.PLACEMENT, i);
            Place place = new Place(HOST, ports.placements().get(i), directory.state(name));
            all.add(new RoleSpec(name, RoleKind.PLACEMENT, roles.placement(name, place)));
        }
        all.addAll(nodes());
        String repair = RoleKind.REPAIR.command();
        all.add(
                new RoleSpec(
                        repair, RoleKind.REPAIR, roles.repair(repair, directory.state(repair))));
        for (int i = 0; i < ports.gateways().size(); i++) {
            all.add(gateway(i));
        }
        for (RoleKind kind :
                roles.optionalRoles(shared.dev().console(), shared.dev().projection())) {
            all.add(optional(kind));
        }
        return List.copyOf(all);
    }

    private RoleSpec broker(int index) throws IOException {
        String name = name(RoleKind.BROKER, index);
        ConfigLoader config =
                roles.role(RoleKind.BROKER, name)
                        .set("broker.id", String.valueOf(index + 1), ORIGIN)
                        .set("broker.port", String.valueOf(ports.brokers().get(index)), ORIGIN)
                        .set(
                                "broker.controllerPort",
                                String.valueOf(ports.controllers().get(index)),
                                ORIGIN)
                        .set("broker.dataDir", directory.broker(name).toString(), ORIGIN);
        if (ports.brokers().size() > 1) {
            config.set("broker.voters", voters(), ORIGIN)
                    .set("broker.clusterId", clusterId(), ORIGIN);
        }
        return new RoleSpec(name, RoleKind.BROKER, config);
    }

    private RoleSpec gateway(int index) throws IOException {
        String name = name(RoleKind.GATEWAY, index);
        ConfigLoader config =
                roles.role(RoleKind.GATEWAY, name)
                        .set("gateway.port", String.valueOf(ports.gateways().get(index)), ORIGIN);
        if (shared.dev().console()) {
            config.setIfAbsent("gateway.console", String.valueOf(ports.console()));
        }
        return new RoleSpec(name, RoleKind.GATEWAY, config);
    }

    private RoleSpec optional(RoleKind kind) throws IOException {
        ConfigLoader config = roles.role(kind, kind.command());
        if (kind == RoleKind.CONSOLE) {
            config.set("console.host", HOST, ORIGIN)
                    .set("gateway.port", String.valueOf(ports.gateway()), ORIGIN)
                    .set("console.port", String.valueOf(ports.console()), ORIGIN);
        } else if (kind == RoleKind.PROJECTION) {
            config.setIfAbsent("projection.jdbcUrl", DevDatabase.jdbcUrl(ports.database()));
        }
        return new RoleSpec(kind.command(), kind, config);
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

    /**
     * Returns the storage nodes. Fourteen are split 4/4/3/3 over four datacenters with two racks
     * each.
     */
    private List<RoleSpec> nodes() throws IOException {
        List<RoleSpec> nodes = new ArrayList<>();
        long capacity = nodeCapacityBytes();
        int datacenters = shared.dev().datacenters();
        for (int dc = 0; dc < datacenters; dc++) {
            for (int i = 0; i < nodesIn(dc, datacenters); i++) {
                String datacenter = "dc" + (dc + 1);
                String id = datacenter + "-n" + (i + 1);
                Place place = new Place(HOST, ports.nodes().get(nodes.size()), directory.node(id));
                ConfigLoader config =
                        roles.node(id, place, directory.root())
                                .set("node.datacenter", datacenter, ORIGIN)
                                .set("node.rack", "r" + (i % RACKS_PER_DATACENTER + 1), ORIGIN)
                                .set("node.capacity", String.valueOf(capacity), ORIGIN);
                nodes.add(new RoleSpec(id, RoleKind.NODE, config));
            }
        }
        return nodes;
    }

    private int nodesIn(int datacenter, int datacenters) {
        int count = ports.nodes().size();
        return count / datacenters + (datacenter < count % datacenters ? 1 : 0);
    }

    /** A share of the whole disk: a share of its free space would shrink with every restart. */
    private long nodeCapacityBytes() throws IOException {
        long configured = shared.dev().nodeCapacity().bytes();
        return configured > 0
                ? configured
                : Files.getFileStore(directory.root()).getTotalSpace() / ports.nodes().size();
    }
}
