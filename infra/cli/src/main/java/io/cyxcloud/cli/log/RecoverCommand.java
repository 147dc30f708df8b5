package io.cyxcloud.cli.log;

import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.events.value.NodeEndpoint;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.server.config.ConfigLoader;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.machine.core.DiskEntry;
import io.cyxcloud.server.machine.core.MachineEntry;
import io.cyxcloud.server.machine.disk.Disk;
import io.cyxcloud.server.machine.disk.DiskLabel;
import io.cyxcloud.server.machine.disk.DiskSet;
import io.cyxcloud.server.machine.disk.RosterFile;
import io.cyxcloud.server.machine.log.ForeignReplicas;
import io.cyxcloud.server.machine.peer.OwnAddress;
import io.cyxcloud.server.machine.run.Machine;
import io.cyxcloud.server.machine.run.MachineOptions;
import io.cyxcloud.server.machine.run.Recovery;
import io.cyxcloud.tools.restore.NodeBackup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Rebuilds the log from the backup on the storage nodes. */
@Command(
        name = "recover",
        description = "Rebuild the log from the storage nodes after all brokers are lost.",
        footer = {
            "It needs only the nodes' disks, the key file and new, empty brokers, and prints the"
                    + " recovery point. Stop all other roles first. For servers, it"
                    + " starts the brokers itself. If it is interrupted, run it again: with --damaged on"
                    + " servers, and otherwise with new brokers.",
            "With --node, the nodes must not be able to reach the new brokers until it has finished.",
            "Examples:",
            "  cyxcloud log recover /mnt/d1 /mnt/d2 /mnt/d3 /mnt/d4",
            "  cyxcloud log recover data/d*",
            "  cyxcloud log recover /mnt/node-* --key-file master.key --config operator.yaml"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class RecoverCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Parameters(
            paramLabel = "DIR",
            arity = "0..*",
            description =
                    "Disks of stopped servers, or data directories of stopped nodes, or their parents.")
    private List<Path> directories = new ArrayList<>();

    @Option(
            names = "--node",
            paramLabel = "ID=HOST:PORT",
            description = "Read from this running node instead. Repeat it for every node.")
    private Map<String, String> nodes = new LinkedHashMap<>();

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "The gateways' key file. Default: ingest.keyFile.")
    private @Nullable Path keyFile;

    @Option(
            names = "--lost",
            paramLabel = "NAME",
            split = ",",
            description =
                    "Remove this disk or machine of a server cluster for good, such as m1-d2 or m2."
                            + " Needed for each disk with a log replica that is not listed.")
    private List<String> lost = new ArrayList<>();

    @Option(
            names = "--damaged",
            description =
                    "Set aside the log replicas of servers, and add their intact records to the backup's.")
    private boolean isDamaged;

    @Mixin private RestoreOptions restore;
    @Mixin private BrokerOptions broker;

    @Override
    public Integer call() throws Exception {
        boolean isOfServers = directories.stream().anyMatch(DiskLabel::existsIn);
        if ((!lost.isEmpty() || isDamaged) && !isOfServers) {
            throw new OperatorException(
                    "--lost and --damaged apply only to servers: list all their disks, as in"
                            + " 'cyxcloud log recover --damaged /mnt/d1 /mnt/d2'");
        }
        if (directories.isEmpty() && nodes.isEmpty()) {
            throw new OperatorException("specify the disks, the nodes' directories or --node");
        }
        if (!directories.isEmpty() && !nodes.isEmpty()) {
            throw new OperatorException("specify either directories or --node, not both");
        }
        if (isOfServers) {
            recoverServer();
            return 0;
        }
        CyxConfig config = withKeyFile(broker.loader("log")).load();
        Map<NodeId, NodeEndpoint> endpoints = endpoints();
        CyxConfig.Kafka kafka = broker.awaitBroker("log").kafka();
        try (NodeBackup backup =
                nodes.isEmpty()
                        ? NodeBackup.ofDisks(config, directories, this::progress)
                        : NodeBackup.ofNodes(config, endpoints)) {
            recover(kafka, backup, List.of(), List::of);
        }
        progress("Next: delete repair.dataDir of each repair role, and start all roles.");
        return 0;
    }

    /** Restores into new replicas on the machine of the first disk. */
    private void recoverServer() throws IOException, InterruptedException {
        List<Disk> disks = directories.stream().flatMap(path -> Disk.in(path).stream()).toList();
        if (disks.size() < directories.size()) {
            throw new OperatorException("list only disks of servers that have an intact disk.json");
        }
        MachineEntry self =
                RosterFile.read(disks.getFirst().rosterFile())
                        .machine(disks.getFirst().name().machine())
                        .orElseThrow();
        // The S3 port is never opened, but the roster keeps it.
        ConfigLoader settings =
                broker.settings().setIfAbsent("gateway.port", String.valueOf(self.s3Port()));
        if (OwnAddress.isOwn(self.address())) { // the server may have been restricted to it
            settings = settings.setIfAbsent("server.address", self.address());
        }
        List<Path> forShards = new ArrayList<>();
        List<Path> forMetadata = new ArrayList<>();
        for (Disk disk : disks) {
            if (disk.label().machine().equals(disks.getFirst().label().machine())) {
                // The first disk's roster may be older than this disk.
                boolean metadataOnly =
                        DiskSet.readRoster(disk)
                                .flatMap(roster -> roster.machine(self.number()))
                                .orElse(self)
                                .disk(disk.number())
                                .filter(DiskEntry::metadataOnly)
                                .isPresent();
                (metadataOnly ? forMetadata : forShards).add(disk.root());
            }
        }
        MachineOptions options =
                new MachineOptions(
                        settings, forShards, forMetadata, "", "", false, System.getenv());
        try (Machine machine = Machine.open(options, this::progress, this::progress)) {
            Recovery recovery = new Recovery(disks, lost, isDamaged);
            machine.checkRecovery(recovery);
            CyxConfig config = withKeyFile(machine.operatorConfig()).load();
            try (NodeBackup backup = NodeBackup.ofServers(config, disks, this::progress)) {
                recover(
                        config.kafka(),
                        backup,
                        isDamaged ? ForeignReplicas.all(disks) : List.of(),
                        () -> {
                            machine.startEmptyLog(recovery);
                            return ForeignReplicas.directories(disks, machine.roster());
                        });
            }
            machine.finishRecovery();
        }
        progress("Next: start 'cyxcloud server' on every machine.");
    }

    private void recover(
            CyxConfig.Kafka kafka,
            NodeBackup backup,
            List<Path> replicas,
            RestoreOptions.Brokers brokers)
            throws InterruptedException {
        try {
            int count = backup.unreadableCount();
            if (count > 0) {
                progress(
                        ("%d files have too few shards to be read. They are unfinished writes,"
                                        + " unless disks are missing: check the recovery point")
                                .formatted(count));
            }
        } catch (IOException e) {
            throw new OperatorException(String.valueOf(e.getMessage()), e);
        }
        restore.restore(spec, kafka, backup, replicas, brokers);
        progress(
                "The shards of lost writes are deleted after placement.unplacedRetention. Until"
                        + " then, 'cyxcloud salvage' can read them.");
    }

    private ConfigLoader withKeyFile(ConfigLoader loader) {
        return keyFile == null
                ? loader
                : loader.set("ingest.keyFile", keyFile.toString(), "--key-file");
    }

    private Map<NodeId, NodeEndpoint> endpoints() {
        Map<NodeId, NodeEndpoint> endpoints = new HashMap<>();
        try {
            nodes.forEach((id, at) -> endpoints.put(new NodeId(id), NodeEndpoint.parse(at)));
        } catch (IllegalArgumentException e) {
            throw new OperatorException("--node: " + e.getMessage(), e);
        }
        return endpoints;
    }

    private void progress(String line) {
        LogReport.progress(spec, line);
    }
}
