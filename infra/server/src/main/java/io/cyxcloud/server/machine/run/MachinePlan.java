package io.cyxcloud.server.machine.run;

import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.server.broker.BrokerDisk;
import io.cyxcloud.server.config.ConfigLoader;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.machine.core.DiskState;
import io.cyxcloud.server.machine.core.MachineEntry;
import io.cyxcloud.server.machine.core.Roster;
import io.cyxcloud.server.machine.disk.Disk;
import io.cyxcloud.server.machine.disk.RosterStore;
import io.cyxcloud.server.machine.disk.RunDirectory;
import io.cyxcloud.server.machine.log.LogReplicas;
import io.cyxcloud.server.roles.RoleKind;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** Derives the configuration of a server's roles from its roster and disks. Thread-safe. */
final class MachinePlan {
    private static final String ORIGIN = "server";

    /** The default of {@code node.diskFreeMin}. */
    private static final long NODE_FREE_BYTES_MIN = 64L << 20;

    /** Issues this machine's certificates. */
    interface Certificates {
        TlsFiles of(PeerIdentity subject) throws IOException;
    }

    private final ConfigLoader base;
    private final Duration waitMax;
    private final RosterStore roster;
    private final RunDirectory run;
    private final Certificates certificates;
    private final Map<RoleKind, PeerRole> optionalRoles = new LinkedHashMap<>();

    /**
     * Creates a plan.
     *
     * @param settings the operator's settings; not changed
     * @param listenHost the address on which all roles listen
     */
    MachinePlan(
            ConfigLoader settings,
            RosterStore roster,
            RunDirectory run,
            Certificates certificates,
            String listenHost,
            int consolePort) {
        this.roster = roster;
        this.run = run;
        this.certificates = certificates;
        CyxConfig given = settings.load();
        optionalRoles.put(RoleKind.CONSOLE, PeerRole.CONSOLE);
        if (!given.projection().jdbcUrl().isEmpty()) {
            optionalRoles.put(RoleKind.PROJECTION, PeerRole.PROJECTION);
        }
        if (!given.notifications().targets().isEmpty()) {
            optionalRoles.put(RoleKind.NOTIFICATIONS, PeerRole.NOTIFICATIONS);
        }
        this.base =
                settings.copy()
                        .set("net.listenAddress", listenHost, ORIGIN)
                        .setIfAbsent("gateway.host", listenHost)
                        .setIfAbsent("console.host", listenHost)
                        .set("console.port", String.valueOf(consolePort), ORIGIN)
                        .setIfAbsent("gateway.console", String.valueOf(consolePort))
                        .setIfAbsent("placement.sessionTimeout", "3s")
                        .setIfAbsent("net.datacenter", given.node().datacenter())
                        // The other machines may start much later.
                        .setIfAbsent("kafka.waitMax", "3650d");
        this.waitMax = base.load().kafka().waitMax();
    }

    /** Returns the keys with which roles and local commands reach the cluster. */
    static Map<String, String> connection(Roster roster, RunDirectory run) {
        return Map.of(
                "kafka.bootstrapServers", LogReplicas.bootstrapServers(roster),
                // The log's controller chooses the replicas of new topics.
                "kafka.replicationFactor", "1",
                "placement.query", String.join(",", roster.queryEndpoints()),
                "ingest.keyFile", run.keyFile().toString(),
                "gateway.credentials", run.credentials().toString());
    }

    /** Returns the configuration of what the roles share, which has an operator's certificate. */
    ConfigLoader shared() throws IOException {
        return config(PeerRole.OPERATOR, roster.identity().name());
    }

    /** Returns how long a startup step may stall. */
    Duration waitMax() {
        return waitMax;
    }

    /** Returns the roles that use no disk and that a PUT does not need. */
    Map<RoleKind, PeerRole> optionalRoles() {
        return optionalRoles;
    }

    /** Returns the number of standby replicas that the metadata role needs now. */
    int standbys() {
        long machines =
                roster.current().members().stream()
                        .filter(machine -> !machine.disks().isEmpty())
                        .count();
        return machines > 1 ? 1 : 0;
    }

    CyxConfig placement(Disk stateDisk, int standbys) throws IOException {
        MachineEntry self = roster.self();
        // The log's first backup files must not be written while only one disk has joined.
        long activeDisks =
                self.disks().stream().filter(disk -> disk.state() == DiskState.ACTIVE).count();
        return config(PeerRole.PLACEMENT, self.name())
                .setIfAbsent("cluster.nodesMin", String.valueOf(Math.clamp(activeDisks, 1, 3)))
                .set("placement.host", roster.current().host(self.number()), ORIGIN)
                .set("placement.port", String.valueOf(self.ports().metadata()), ORIGIN)
                .set("placement.dataDir", stateDisk.state().resolve("placement").toString(), ORIGIN)
                .set("placement.standbys", String.valueOf(standbys), ORIGIN)
                .load();
    }

    CyxConfig repair(Disk stateDisk) throws IOException {
        return config(PeerRole.REPAIR, roster.identity().name())
                .set("repair.dataDir", stateDisk.state().resolve("repair").toString(), ORIGIN)
                .load();
    }

    CyxConfig node(Disk disk) throws IOException {
        MachineEntry self = roster.self();
        ConfigLoader config = config(PeerRole.NODE, disk.name().toString());
        // The node may share its file system with a log replica, and must stop filling it first.
        long logFreeMin =
                BrokerDisk.freeBytesMin(
                        Files.getFileStore(disk.root()).getTotalSpace(),
                        config.load().kafka().diskFreeMin().bytes());
        return config.set("node.id", disk.name().toString(), ORIGIN)
                .set("node.hostName", self.name(), ORIGIN)
                .set("node.fileSystem", self.disk(disk.number()).orElseThrow().fileSystem(), ORIGIN)
                .set("node.host", roster.current().host(self.number()), ORIGIN)
                .set("node.port", String.valueOf(self.ports().node(disk.number())), ORIGIN)
                .set("node.dataDir", disk.shards().toString(), ORIGIN)
                .set("node.dataDirs", "", ORIGIN)
                .setIfAbsent(
                        "node.diskFreeMin",
                        String.valueOf(Math.max(NODE_FREE_BYTES_MIN, 2 * logFreeMin)))
                .load();
    }

    /** Returns the configuration of a role that uses no disk. */
    CyxConfig diskless(PeerRole role) throws IOException {
        return config(role, roster.identity().name()).load();
    }

    private ConfigLoader config(PeerRole role, String name) throws IOException {
        ConfigLoader config = base.copy();
        connection(roster.current(), run).forEach((key, value) -> config.set(key, value, ORIGIN));
        return config.tls(certificates.of(new PeerIdentity(role, name)), ORIGIN);
    }
}
