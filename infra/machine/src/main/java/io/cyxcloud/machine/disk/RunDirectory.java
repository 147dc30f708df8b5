package io.cyxcloud.machine.disk;

import static io.cyxcloud.events.file.GuardedFiles.isControlledBy;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.file.GuardedFiles;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.pki.SecretsDirectory;
import io.cyxcloud.runtime.process.FileOwners;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A machine's private directory outside its disks. Roles read certificates and keys from it, so
 * that a failed disk does not take them away, and local commands find the server through it.
 * Everything in it can be recreated from any disk. Thread-safe.
 *
 * <pre>
 * BASE/MACHINE_ID/server.json   {@link ServerInfo}, while the server runs
 *                 status.sock   serves {@code cyxcloud status}
 *                 roster.json
 *                 cluster/      pki/, keys/master.key, credentials
 * </pre>
 */
public record RunDirectory(Path root) {
    /** Where the systemd unit's server runs. */
    private static final Path SYSTEM_BASE = Path.of("/run/cyxcloud");

    /** The file in a disk's shared directory that has the path of the run directory. */
    public static final String POINTER = "run-directory";

    private static final int PATH_BYTES_MAX = 4_096;
    private static final long AGE_MS_MAX = 60_000;

    /**
     * Creates or opens a machine's run directory.
     *
     * @throws OperatorException if another user could replace its files
     */
    public static RunDirectory create(Map<String, String> environment, UUID machineId)
            throws IOException {
        var run = new RunDirectory(bases(environment).getFirst().resolve(machineId.toString()));
        run.claim();
        GuardedFiles.guard(run.base(), FileOwners.self());
        return run;
    }

    /**
     * Makes a command refuse the files here if another user takes the path after a deletion. {@link
     * #create} does so for a server.
     */
    public void guard() {
        GuardedFiles.guard(base(), FileOwners.of(base()));
    }

    private Path base() {
        return root.resolveSibling("");
    }

    /**
     * Creates the directory if it is missing, and keeps it from looking unused. Throws like {@link
     * #create}: after a deletion, any user can take its path.
     */
    public void claim() throws IOException {
        Path base = base();
        if (!isOwn(base) && !isOwn(Files.createDirectories(base, DurableFiles.PRIVATE_DIRECTORY))) {
            throw new OperatorException(
                    ("%s would hold the cluster's keys, but is a link, belongs to another user or is"
                                    + " writable by others. Remove it, or set RUNTIME_DIRECTORY to a"
                                    + " private directory")
                            .formatted(base));
        }
        if (!Files.isDirectory(shared())) {
            Files.createDirectories(shared(), DurableFiles.PRIVATE_DIRECTORY);
        }
        // Cleaners of temporary files go by age.
        FileTime now = FileTime.from(Instant.now());
        if (now.toMillis() - Files.getLastModifiedTime(root).toMillis() > AGE_MS_MAX) {
            Files.setLastModifiedTime(root, now);
        }
    }

    /** Returns the run directories that this user can read, including those of stopped servers. */
    public static List<RunDirectory> all(Map<String, String> environment) {
        List<RunDirectory> found = new ArrayList<>();
        for (Path base :
                Stream.concat(bases(environment).stream(), Stream.of(SYSTEM_BASE))
                        .distinct()
                        .toList()) {
            // Any user can create a directory in the temporary directory, but not in /run.
            if (!base.equals(SYSTEM_BASE) && !isOwn(base)) {
                continue;
            }
            try (Stream<Path> entries = Files.list(base)) {
                entries.sorted()
                        .map(RunDirectory::new)
                        .filter(run -> Files.isReadable(run.rosterFile()))
                        .forEach(found::add);
            } catch (IOException | UncheckedIOException _) {
                // Absent, or another user's.
            }
        }
        return found;
    }

    /** Returns the run directories of the servers that run on this machine. */
    public static List<RunDirectory> running(Map<String, String> environment) {
        return all(environment).stream().filter(RunDirectory::hasServer).toList();
    }

    /**
     * Returns the run directory that a disk points to, if its server runs. Only root follows the
     * pointer of another user, and only if no third user could have put it on the disk.
     */
    public static Optional<RunDirectory> ofDisk(Path disk) {
        Path shared = disk.resolve(Disk.SHARED);
        long owner = FileOwners.of(shared);
        boolean isTrusted =
                owner == FileOwners.self()
                        || (FileOwners.self() == FileOwners.ROOT
                                && (FileOwners.of(disk) == owner
                                        || isControlledBy(FileOwners.ROOT, disk.resolve("."))));
        if (!isTrusted || !isControlledBy(owner, shared)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(shared.resolve(POINTER))) {
            String path = new String(in.readNBytes(PATH_BYTES_MAX), StandardCharsets.UTF_8);
            // With systemd's PrivateTmp, the path exists only in the server's mount namespace.
            Stream<Path> inNamespaces =
                    ProcessHandle.allProcesses()
                            .map(process -> Path.of("/proc/" + process.pid()))
                            .filter(process -> FileOwners.of(process) == owner)
                            .map(process -> Path.of(process + "/root", path));
            return Stream.concat(Stream.of(Path.of(path)), inNamespaces)
                    .filter(root ->
                            isControlledBy(owner, root.resolveSibling(""))
                                    && isControlledBy(owner, root))
                    .map(RunDirectory::new)
                    .flatMap(run ->
                            run
                                    .serverInfo()
                                    .filter(ServerInfo::runs)
                                    // Other processes in that namespace may end first.
                                    .map(server ->
                                            run.root.startsWith("/proc")
                                                    ? new RunDirectory(
                                                            Path.of(
                                                                    "/proc/" + server.pid(),
                                                                    "root",
                                                                    path))
                                                    : run)
                                    .stream())
                    .findFirst();
        } catch (IOException | InvalidPathException e) {
            return Optional.empty();
        }
    }

    /** Returns the run directory that contains a file, if its server runs. */
    public static Optional<RunDirectory> containing(Path file) {
        for (Path parent = file.getParent(); parent != null; parent = parent.getParent()) {
            if (parent.endsWith(Disk.SHARED)) {
                return Optional.of(new RunDirectory(parent.resolveSibling("")))
                        .filter(RunDirectory::hasServer);
            }
        }
        return Optional.empty();
    }

    public boolean belongsToThisUser() {
        return isOwn(root);
    }

    /** Returns the path at which this process finds a file that the server names. */
    public Path locate(String path) {
        return root.startsWith("/proc") ? Path.of("/" + root.subpath(0, 3), path) : Path.of(path);
    }

    private boolean hasServer() {
        return serverInfo().filter(ServerInfo::runs).isPresent();
    }

    /** Returns the directory of the shared files, laid out like {@link Disk#shared}. */
    public Path shared() {
        return root.resolve(Disk.SHARED);
    }

    public SecretsDirectory secrets() {
        return new SecretsDirectory(shared());
    }

    public Path pki() {
        return secrets().pki();
    }

    public Path keyFile() {
        return secrets().keyFile();
    }

    public Path credentials() {
        return secrets().credentials();
    }

    public Path rosterFile() {
        return root.resolve(RosterFile.NAME);
    }

    public Path serverFile() {
        return root.resolve("server.json");
    }

    public Path statusSocket() {
        return root.resolve("status.sock");
    }

    /** Returns the server that last announced itself here. It may have been killed since. */
    public Optional<ServerInfo> serverInfo() {
        try {
            return Optional.of(CheckedJson.read(serverFile(), ServerInfo::fromJson));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Makes a server visible to local commands. */
    public void announce(ServerInfo server) throws IOException {
        DurableFiles.replace(serverFile(), CheckedJson.encode(server));
    }

    /** Returns the possible parents of run directories, the preferred one first. */
    public static List<Path> bases(Map<String, String> environment) {
        List<Path> bases = new ArrayList<>();
        // systemd separates several directories with colons
        String service = environment.getOrDefault("RUNTIME_DIRECTORY", "").split(":", -1)[0];
        if (!service.isEmpty()) {
            bases.add(Path.of(service).toAbsolutePath());
        }
        // su and sudo can pass on the variable of another user
        String session = environment.getOrDefault("XDG_RUNTIME_DIR", "");
        if (!session.isEmpty() && isOwn(Path.of(session))) {
            bases.add(Path.of(session, "cyxcloud"));
        }
        // At a logout, systemd deletes a user's files in /dev/shm. Anyone could then take the path.
        boolean isSwept =
                FileOwners.self() != FileOwners.ROOT
                        && Files.exists(Path.of("/run/systemd/system"));
        (isSwept ? temporaryDirectories().reversed() : temporaryDirectories())
                .forEach(parent -> bases.add(parent.resolve("cyxcloud-" + FileOwners.self())));
        return bases;
    }

    /** Returns the directories in which any user may create files, the one in memory first. */
    public static List<Path> temporaryDirectories() {
        Path memory = Path.of("/dev/shm");
        Path usual = Path.of(System.getProperty("java.io.tmpdir"));
        return Files.isWritable(memory) ? List.of(memory, usual) : List.of(usual);
    }

    /** Starts a process that deletes the keys when this one ends, however it does. */
    public Process deleteKeysOnExit() throws IOException {
        // In its own session, it survives the signals for this process's group.
        String script = "exec $(command -v setsid) sh -c 'read line; rm -rf -- \"$0\"' \"$0\"";
        return new ProcessBuilder("sh", "-c", script, shared().toString()).start();
    }

    private static boolean isOwn(Path directory) {
        return isControlledBy(FileOwners.self(), directory);
    }
}
