package io.cyxcloud.server.machine;

import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.machine.core.MachineIdentity;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.DiskLabel;
import io.cyxcloud.machine.disk.RosterFile;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.machine.disk.ServerInfo;
import io.cyxcloud.machine.peer.StableNames;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.pki.CertificateAuthority;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A server that runs on this machine, as the commands of the same user (or root) see it. */
public record LocalServer(RunDirectory run, ServerInfo info) {
    /** How many entries of a directory are tried as disks. */
    private static final int ENTRIES_MAX = 1_000;

    /**
     * Returns the server that runs on this machine, if there is one.
     *
     * @throws OperatorException if there are several
     */
    public static Optional<LocalServer> only(Map<String, String> environment) {
        List<LocalServer> servers = running(environment);
        if (servers.size() > 1) {
            throw new OperatorException(
                    "several servers run on this machine. Choose one with "
                            + servers.stream()
                                    .map(server -> "--data " + server.info.directories().getFirst())
                                    .collect(Collectors.joining(" or ")));
        }
        return servers.stream().findFirst();
    }

    /**
     * Returns the running server that has a directory as a disk, even if that disk has failed, or
     * else the only one whose first disk is directly under it.
     */
    public static Optional<LocalServer> ofDisk(Map<String, String> environment, Path directory) {
        return select(running(environment), directory)
                .or(() -> select(pointedToBy(directory), directory));
    }

    /** Finds servers that were started in another environment. */
    private static List<LocalServer> pointedToBy(Path directory) {
        if (DiskLabel.existsIn(directory)) {
            return serversIn(RunDirectory.ofDisk(directory).stream());
        }
        try (Stream<Path> entries = Files.list(directory)) {
            // In a directory such as /tmp, any user can add a disk.
            boolean isShared =
                    Files.getPosixFilePermissions(directory)
                            .contains(PosixFilePermission.OTHERS_WRITE);
            return serversIn(
                    entries.limit(ENTRIES_MAX)
                            .flatMap(disk -> RunDirectory.ofDisk(disk).stream())
                            .filter(run -> !isShared || run.belongsToThisUser())
                            .distinct());
        } catch (IOException | UncheckedIOException e) {
            return List.of();
        }
    }

    private static Optional<LocalServer> select(List<LocalServer> servers, Path directory) {
        String path = DirectoryTree.absolute(directory).toString();
        List<LocalServer> listing =
                servers.stream().filter(one -> one.info.directories().contains(path)).toList();
        if (listing.size() == 1) {
            return Optional.of(listing.getFirst()); // without reading the disk, which may hang
        }
        Optional<UUID> owner = DiskLabel.ownerOf(directory).map(MachineIdentity::id);
        return servers.stream()
                .filter(server ->
                        owner.map(server.info.machine().id()::equals)
                                .orElseGet(() -> server.info.directories().contains(path)))
                .findFirst()
                .or(() -> under(servers, directory));
    }

    private static Optional<LocalServer> under(List<LocalServer> servers, Path parent) {
        List<LocalServer> found =
                servers.stream().filter(server -> server.hasDiskUnder(parent)).toList();
        return found.size() == 1 ? Optional.of(found.getFirst()) : Optional.empty();
    }

    private boolean hasDiskUnder(Path parent) {
        try {
            return !info.directories().isEmpty()
                    && Files.isSameFile(
                            Path.of(info.directories().getFirst()).resolveSibling(""), parent);
        } catch (IOException e) {
            return false;
        }
    }

    /** Makes the cluster's host names resolvable, and sets the keys that the user has not set. */
    public void configure(ConfigLoader loader, PeerRole role) {
        Roster roster;
        try {
            run.guard();
            StableNames.install(run);
            roster = RosterFile.read(run.rosterFile());
        } catch (IOException e) {
            throw new OperatorException(
                    "%s cannot be read: %s".formatted(run.rosterFile(), e.getMessage()), e);
        }
        TlsFiles certificate =
                CertificateAuthority.files(
                        run.pki(), new PeerIdentity(role, info.machine().name()));
        MachinePlan.connection(roster, run).forEach(loader::setIfAbsent);
        loader.setIfAbsent("projection.jdbcUrl", info.database())
                .setIfAbsent("kafka.topicPrefix", info.topicPrefix())
                .setIfAbsent("tls.certificate", certificate.certificate().toString())
                .setIfAbsent("tls.key", certificate.key().toString())
                .setIfAbsent("tls.authority", certificate.authority().toString())
                .setIfAbsent("console.gateway", info.endpoint());
        endpointCertificate()
                .ifPresent(file -> loader.set("gateway.tlsCertificate", file.toString(), "server"));
    }

    /** Returns the certificate file of the S3 endpoint and the console, if they use TLS. */
    public Optional<Path> endpointCertificate() {
        return Optional.of(info.certificate()).filter(path -> !path.isEmpty()).map(run::locate);
    }

    private static List<LocalServer> running(Map<String, String> environment) {
        return serversIn(RunDirectory.running(environment).stream());
    }

    private static List<LocalServer> serversIn(Stream<RunDirectory> runs) {
        return runs.flatMap(
                        run -> run.serverInfo().map(info -> new LocalServer(run, info)).stream())
                .toList();
    }
}
