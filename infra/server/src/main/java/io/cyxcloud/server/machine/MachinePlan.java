package io.cyxcloud.server.machine;

import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.jobs.notification.MinioWebhooks;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.disk.RosterStore;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.machine.log.LogReplicas;
import io.cyxcloud.machine.peer.OwnAddress;
import io.cyxcloud.machine.peer.SharedFiles;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.log.BrokerDisk;
import io.cyxcloud.server.roles.RoleKind;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.LoggerFactory;

/** Derives the configuration of a server's roles from its roster and disks. Thread-safe. */
final class MachinePlan {
    private static final String ORIGIN = "server";

    /** The default of {@code disk.freeMin}. */
    private static final long DISK_FREE_BYTES_MIN = 64L << 20;

    private final CyxConfig given;
    private final ConfigLoader base;
    private final RunDirectory run;
    private final SharedFiles files;
    private final Duration waitMax;
    private final RosterStore roster;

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
            SharedFiles files,
            String listenHost,
            int consolePort) {
        this.roster = roster;
        this.run = run;
        this.files = files;
        this.given = settings.load();
        var _ =
                MinioWebhooks.read(
                        System.getenv(), LoggerFactory.getLogger(MachinePlan.class)::warn);
        this.base =
                settings.copy()
                        .set("net.listenAddress", listenHost, ORIGIN)
                        .setIfAbsent("gateway.host", listenHost)
                        .setIfAbsent("console.host", listenHost)
                        .set("console.port", String.valueOf(consolePort), ORIGIN)
                        .setIfAbsent("gateway.console", String.valueOf(consolePort))
                        .setIfAbsent("metadata.sessionTimeout", "3s")
                        .setIfAbsent("machine.datacenter", given.machine().diskDatacenter())
                        // Every round of replication visits every partition.
                        .setIfAbsent("kafka.partitions", "1")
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
                "metadata.query", String.join(",", roster.queryEndpoints()),
                "ingest.keyFile", run.keyFile().toString(),
                "gateway.credentials", run.credentials().toString());
    }

    /** Returns the configuration of what the roles share, which has an operator's certificate. */
    ConfigLoader shared() throws IOException {
        return role(PeerRole.OPERATOR, roster.identity().name());
    }

    /** Returns how long a startup step may stall. */
    Duration waitMax() {
        return waitMax;
    }

    /** Returns the roles that use no disk and that a PUT does not need. */
    List<RoleKind> optionalRoles() {
        return optionalRoles(given);
    }

    static List<RoleKind> optionalRoles(CyxConfig config) {
        List<RoleKind> kinds = new ArrayList<>(List.of(RoleKind.CONSOLE, RoleKind.WORKER));
        if (!config.projection().jdbcUrl().isEmpty()) {
            kinds.add(RoleKind.PROJECTION);
        }
        return kinds;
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
                self.shardDisks().stream().filter(disk -> disk.state() == DiskState.ACTIVE).count();
        return listening(PeerRole.METADATA, self.name(), self.ports().metadata())
                .set("machine.dataDir", stateDisk.state().toString(), ORIGIN)
                // Standbys need the racks of all instances or of none, and servers need not set
                // one.
                .set("machine.rack", "", ORIGIN)
                .setIfAbsent("cluster.disksMin", String.valueOf(Math.clamp(activeDisks, 1, 3)))
                .set("metadata.standbys", String.valueOf(standbys), ORIGIN)
                .load();
    }

    CyxConfig repair(Disk stateDisk) throws IOException {
        return role(PeerRole.REPAIR, roster.identity().name())
                .set("machine.dataDir", stateDisk.state().toString(), ORIGIN)
                .load();
    }

    CyxConfig disk(Disk disk) throws IOException {
        MachineEntry self = roster.self();
        String id = disk.name().toString();
        // The disk may share its file system with a log replica, and must stop filling it first.
        long logFreeMin =
                BrokerDisk.freeBytesMin(
                        Files.getFileStore(disk.root()).getTotalSpace(),
                        given.kafka().diskFreeMin().bytes());
        return listening(PeerRole.DISK, id, self.ports().disk(disk.number()))
                .set("disk.id", id, ORIGIN)
                .setIfAbsent(
                        "disk.freeMin",
                        String.valueOf(Math.max(DISK_FREE_BYTES_MIN, 2 * logFreeMin)))
                .set("machine.name", self.name(), ORIGIN)
                .set("disk.fileSystem", self.disk(disk.number()).orElseThrow().fileSystem(), ORIGIN)
                .load();
    }

    /** Returns the configuration of a role that uses no disk. */
    CyxConfig diskless(RoleKind kind) throws IOException {
        return role(PeerRole.parse(kind.command()), roster.identity().name()).load();
    }

    private ConfigLoader listening(PeerRole kind, String name, int port) throws IOException {
        return role(kind, name)
                .set("machine.address", roster.current().host(roster.identity().number()), ORIGIN)
                .set("machine.port", String.valueOf(port), ORIGIN);
    }

    ConfigLoader role(PeerRole role, String name) throws IOException {
        ConfigLoader config = base.copy();
        if (SelfSignedTls.isEnabled(given)) {
            TlsFiles endpoint =
                    files.endpointCertificate(
                            new PeerIdentity(PeerRole.GATEWAY, roster.identity().name()),
                            SelfSignedTls.hosts(
                                    given, OwnAddress.choose(given.machine().address(), roster)));
            config.set("gateway.tlsCertificate", endpoint.certificate().toString(), ORIGIN)
                    .set("gateway.tlsKey", endpoint.key().toString(), ORIGIN);
        }
        connection(roster.current(), run).forEach((key, value) -> config.set(key, value, ORIGIN));
        return config.tls(files.certificate(new PeerIdentity(role, name)), ORIGIN);
    }
}
