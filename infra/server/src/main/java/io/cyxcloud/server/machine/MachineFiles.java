package io.cyxcloud.server.machine;

import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineIdentity;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.ClusterSecret;
import io.cyxcloud.machine.disk.DiskSet;
import io.cyxcloud.machine.disk.RosterFile;
import io.cyxcloud.machine.disk.RosterStore;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.machine.peer.Joiner;
import io.cyxcloud.machine.peer.OwnAddress;
import io.cyxcloud.machine.peer.PeerService;
import io.cyxcloud.machine.peer.SharedFiles;
import io.cyxcloud.machine.peer.StableNames;
import io.cyxcloud.machine.peer.StoredKeys;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.ClusterRules;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A machine's locked disks, roster, keys and run directory. Opening them founds or joins a cluster
 * if the disks are new. Everything that can be checked is checked before the first write.
 *
 * @param isFounded whether this start has created the cluster
 * @param held the resources that {@link #close} releases
 */
record MachineFiles(
        DiskSet disks,
        RunDirectory run,
        RosterStore roster,
        SharedFiles shared,
        boolean isFounded,
        CloseableStack held)
        implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MachineFiles.class);

    /** Returns the address on which the machine listens. */
    static String listenHost(CyxConfig config) {
        String address = config.machine().address();
        return address.isEmpty() ? "0.0.0.0" : OwnAddress.detect(address);
    }

    /** Returns the address at which the machine's own processes reach it. */
    static String localAddress(CyxConfig config) {
        return config.machine().address().isEmpty() ? "127.0.0.1" : listenHost(config);
    }

    /**
     * Opens the disks and formats the new ones.
     *
     * @param isTool whether the keys must leave the run directory even if the process is killed
     * @throws OperatorException if a directory, a port or the join token cannot be used
     */
    static MachineFiles open(MachineOptions options, CyxConfig config, boolean isTool)
            throws IOException {
        ClusterSecret secret = ServerEnvironment.clusterSecret(options.environment());
        CloseableStack held = new CloseableStack();
        try {
            DiskSet disks =
                    held.add(
                            DiskSet.open(
                                    options.directories(), options.metadataDirectories(), secret));
            secret.check(disks, RunDirectory.bases(options.environment()).getFirst())
                    .forEach(LOG::warn);
            Optional<MachineIdentity> identity = disks.identity();
            MachineFiles files =
                    identity.isPresent()
                            ? reopen(options, config, disks, secret, identity.get(), held, isTool)
                            : create(options, config, disks, secret, held);

            ClusterRules.adopt(files.roster.current().rules());
            StableNames.install(
                    files.roster::current, files.roster.identity().number(), localAddress(config));
            disks.activate(files.roster, files.shared::copyTo);

            files.roster.updateSelf(self -> self.withS3Port(config.gateway().port()));
            return files;
        } catch (IOException | RuntimeException e) {
            held.close();
            throw e;
        }
    }

    private static MachineFiles reopen(
            MachineOptions options,
            CyxConfig config,
            DiskSet disks,
            ClusterSecret secret,
            MachineIdentity identity,
            CloseableStack held,
            boolean isTool)
            throws IOException {
        Roster stored = disks.storedRoster();
        ClusterRules.require("the cluster", stored.rules());
        MachineEntry self = stored.machine(identity.number()).orElseThrow();
        PeerService.requireMember(stored, identity);
        if (disks.healthy().isEmpty()) {
            throw new OperatorException(
                    "all listed disks have been removed from the cluster. List the machine's other disks, or empty these to use them again");
        }
        if (!options.joinToken().isEmpty()) {
            Joiner.requireSameCluster(options.joinToken(), identity.cluster());
        }
        for (RunDirectory other : RunDirectory.running(options.environment())) {
            other.serverInfo()
                    .filter(server -> server.machine().equals(identity))
                    .filter(server -> server.pid() != ProcessHandle.current().pid())
                    .ifPresent(server -> {
                        throw new OperatorException(
                                "machine %s already runs as process %d, on %s. One process must have all its disks. No data was changed"
                                        .formatted(
                                                identity.name(),
                                                server.pid(),
                                                server.directories()));
                    });
        }
        if (!ports(config).orElse(self.ports()).equals(self.ports())) {
            throw new OperatorException(
                    "machine.port cannot change after the first start, because the log stores it. Omit it, or set it to %d. No data was changed"
                            .formatted(self.ports().first()));
        }
        requireFreePorts(config, self.ports(), self.memberDisks());
        RunDirectory run = RunDirectory.create(options.environment(), identity.id());
        if (isTool) {
            // It ends before the disks are unlocked, after which the keys could be a server's.
            var _ = held.<AutoCloseable>add(run.deleteKeysOnExit()::destroyForcibly);
        }
        var _ = held.<AutoCloseable>add(() -> empty(run));
        SharedFiles shared = SharedFiles.open(run, disks, secret);
        return new MachineFiles(
                disks, run, RosterStore.open(disks, run, identity, stored), shared, false, held);
    }

    private static MachineFiles create(
            MachineOptions options,
            CyxConfig config,
            DiskSet disks,
            ClusterSecret secret,
            CloseableStack held)
            throws IOException {
        if (!options.resume().isEmpty()) {
            throw new OperatorException(
                    "--resume needs a disk of the cluster, but all directories are empty");
        }
        int s3Port = config.gateway().port();
        String host = listenHost(config);
        PortChoice.requireFree(gatewayHost(options, config), s3Port, "--port");
        PortBlock ports =
                ports(config)
                        .orElseGet(() ->
                                PortChoice.choose(s3Port, port -> PortChoice.isFree(host, port)));
        requireFreePorts(config, ports, List.of());
        List<Remembered> remembered = remembered(options.environment());
        if (options.joinToken().isEmpty()) {
            remembered.forEach(machine -> machine.requireAbandoned(disks.directories()));
        }
        UUID id =
                disks.reserveMachineId(
                        remembered.stream()
                                .flatMap(machine -> machine.self().memberDisks().stream())
                                .toList());
        RunDirectory run = RunDirectory.create(options.environment(), id);
        var _ = held.<AutoCloseable>add(() -> empty(run));
        String address = config.machine().address();
        Roster roster;
        SharedFiles shared;
        if (options.joinToken().isEmpty()) {
            RootCredentials root =
                    ServerEnvironment.rootCredentials(options.environment())
                            .orElseGet(RootCredentials::random);
            UUID cluster = UUID.randomUUID();
            shared =
                    SharedFiles.create(
                            run,
                            disks,
                            new StoredKeys(secret, cluster),
                            root,
                            config.ingest().keyPassphrase());
            roster =
                    Roster.of(
                            cluster,
                            MachineEntry.of(1, id, OwnAddress.detect(address), ports, s3Port));
        } else {
            Joiner.Joined joined =
                    Joiner.join(
                            options.joinToken(),
                            id,
                            ports,
                            s3Port,
                            config.machine(),
                            run,
                            disks,
                            secret);
            shared = joined.files();
            roster = joined.roster();
        }
        MachineIdentity identity =
                new MachineIdentity(
                        roster.cluster(), roster.machine(id).orElseThrow().number(), id);
        return new MachineFiles(
                disks,
                run,
                RosterStore.open(disks, run, identity, roster),
                shared,
                options.joinToken().isEmpty(),
                held);
    }

    /** Returns the address on which the S3 port listens. */
    static String gatewayHost(MachineOptions options, CyxConfig config) {
        return options.settings().isSet("gateway.host")
                ? config.gateway().host()
                : listenHost(config);
    }

    private static Optional<PortBlock> ports(CyxConfig config) {
        int first = config.machine().port();
        return first == 0 ? Optional.empty() : Optional.of(new PortBlock(first));
    }

    private static void requireFreePorts(CyxConfig config, PortBlock ports, List<DiskEntry> disks) {
        if (ports.contains(config.gateway().port())) {
            throw new OperatorException(
                    "port %d is one of this machine's internal ports, %d to %d. Use another --port"
                            .formatted(config.gateway().port(), ports.first(), ports.console()));
        }
        PortChoice.requireFree(listenHost(config), ports, disks);
    }

    /** A machine that has run on this host. */
    private record Remembered(Roster roster, MachineEntry self) {
        /** Keeps a machine that has lost all disks from serving an empty cluster at its address. */
        void requireAbandoned(List<Path> directories) {
            if (self.state() != MachineState.REMOVED
                    && self.memberDisks().stream()
                            .anyMatch(disk -> directories.contains(Path.of(disk.path())))
                    && roster.members().stream()
                            .anyMatch(other -> !other.equals(self) && Resume.responds(other))) {
                throw new OperatorException(
                        "the directories are empty, but were the disks of %1$s, whose cluster is still running. Mount them, or remove %1$s with 'cyxcloud machine remove --lost %1$s' on another machine and start this one with --join. No data was changed"
                                .formatted(self.name()));
            }
        }
    }

    /** When all disks are empty, only an earlier run directory knows what they were. */
    private static List<Remembered> remembered(Map<String, String> environment) {
        List<Remembered> machines = new ArrayList<>();
        for (RunDirectory run : RunDirectory.all(environment)) {
            try {
                Roster roster = RosterFile.read(run.rosterFile());
                roster.machines().stream()
                        .filter(machine -> run.root().endsWith(machine.id().toString()))
                        .forEach(machine -> machines.add(new Remembered(roster, machine)));
            } catch (IOException e) {
                LOG.debug("cannot read {}", run.rosterFile(), e);
            }
        }
        return machines;
    }

    /** Removes the keys from the run directory, and unlocks the disks. */
    @Override
    public void close() {
        held.close();
    }

    private static void empty(RunDirectory run) {
        try {
            run.claim(); // Another user's link could lead to a disk.
            Files.deleteIfExists(run.serverFile());
            DirectoryTree.delete(run.shared());
        } catch (IOException | UncheckedIOException | OperatorException e) {
            LOG.warn("failed to empty {}: {}", run.root(), e.toString());
        }
    }
}
