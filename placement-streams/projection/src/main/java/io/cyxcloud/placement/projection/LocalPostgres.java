package io.cyxcloud.placement.projection;

import io.cyxcloud.events.file.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs a private server from this machine's PostgreSQL installation, for development clusters and
 * tests. It listens on 127.0.0.1 without a password. It stops when it is closed or when this
 * process ends for any reason. Thread-safe.
 */
public final class LocalPostgres implements AutoCloseable {
    /** Debian and Ubuntu install each major version in a subdirectory, outside the PATH. */
    private static final Path DEBIAN_VERSIONS = Path.of("/usr/lib/postgresql");

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);
    private static final int REPORTED_LOG_LINES = 3;

    /** The index of the line in {@code postmaster.pid} that holds the server's status. */
    private static final int STATUS_LINE = 7;

    /**
     * Creates the database if necessary, and runs the server until standard input closes. The
     * arguments are the directory of the programs and the port. SIGINT requests a fast shutdown; it
     * is repeated because a server that has only just started ignores it. The lock makes a restart
     * wait for the server of a killed process to shut down.
     */
    private static final String SUPERVISOR =
            """
            set -e
            exec 3<&0 9>lock
            flock 9
            if [[ ! -d files ]]; then
              rm -rf new
              "$1/initdb" -D new -U postgres -A trust -E UTF8 --no-locale >/dev/null
              mv new files
            fi
            "$1/postgres" -D files -h 127.0.0.1 -p "$2" -k '' \\
              -c timezone=UTC -c synchronous_commit=off 9>&- &
            server=$!
            { read -r _ <&3 || :; while kill -INT $server; do sleep 1; done; } 9>&- &>/dev/null &
            wait $server
            """;

    private final Path directory;
    private final Process supervisor;

    private LocalPostgres(Path directory, Process supervisor) {
        this.directory = directory;
        this.supervisor = supervisor;
    }

    /** Returns the JDBC URL of the server on the given port. */
    public static String jdbcUrl(int port) {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=postgres";
    }

    /**
     * Starts the server without waiting for it; see {@link #isReady}. Existing data is kept.
     *
     * @param directory holds the data files and the server's log
     * @throws IOException if PostgreSQL is not installed; the message says how to install it
     */
    public static LocalPostgres start(Path directory, int port) throws IOException {
        Path programs = findPrograms(DEBIAN_VERSIONS, System.getenv().getOrDefault("PATH", ""));
        DurableFiles.createDirectories(directory);
        // In its own session, the server outlives a Ctrl-C until its clients have stopped.
        List<String> command = new ArrayList<>(List.of("setsid"));
        if (Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0)) {
            // PostgreSQL refuses to run as root. In a user namespace it has an unprivileged id, but
            // can still use root's files.
            command.addAll(List.of("unshare", "--user"));
        }
        command.addAll(List.of("bash", "-c", SUPERVISOR, "postgres-supervisor"));
        command.addAll(List.of(programs.toString(), String.valueOf(port)));
        return new LocalPostgres(
                directory,
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(logFile(directory).toFile())
                        .start());
    }

    /** Returns the program directory of the newest Debian package, or else the first on a path. */
    static Path findPrograms(Path debianVersions, String searchPath) throws IOException {
        File[] versions = debianVersions.toFile().listFiles((_, name) -> name.matches("\\d{1,4}"));
        Stream<Path> debian =
                Stream.of(versions == null ? new File[0] : versions)
                        .sorted(Comparator.comparingInt(file -> -Integer.parseInt(file.getName())))
                        .map(file -> file.toPath().resolve("bin"));
        return Stream.concat(debian, Stream.of(searchPath.split(":", -1)).map(Path::of))
                .filter(bin -> Files.isExecutable(bin.resolve("initdb")))
                .filter(bin -> Files.isExecutable(bin.resolve("postgres")))
                .map(Path::toAbsolutePath)
                .findFirst()
                .orElseThrow(() ->
                        new IOException(
                                "PostgreSQL is not installed. Install it (Debian: apt-get install"
                                        + " postgresql), or put initdb and postgres on the PATH."));
    }

    /**
     * Returns whether the server accepts connections.
     *
     * @throws IOException if the server has exited; the message has the end of its log
     */
    public boolean isReady() throws IOException {
        if (!supervisor.isAlive()) {
            Path log = logFile(directory);
            List<String> lines =
                    new String(Files.readAllBytes(log), StandardCharsets.UTF_8).lines().toList();
            List<String> last =
                    lines.subList(Math.max(0, lines.size() - REPORTED_LOG_LINES), lines.size());
            throw new IOException(
                    "PostgreSQL exited (%s). See %s.".formatted(String.join(" ", last), log));
        }
        List<String> pidFile;
        try {
            pidFile = Files.readAllLines(directory.resolve("files/postmaster.pid"));
        } catch (NoSuchFileException e) {
            return false;
        }
        // The file may be left from a server that was killed.
        return pidFile.size() > STATUS_LINE
                && pidFile.get(STATUS_LINE).startsWith("ready")
                && processes().anyMatch(child -> pidFile.getFirst().equals("" + child.pid()));
    }

    /** Returns the server's processes, including the one that replays its write-ahead log. */
    public Stream<ProcessHandle> processes() {
        return supervisor.descendants();
    }

    private static Path logFile(Path directory) {
        return directory.resolve("postgres.log");
    }

    /** Stops the server, and kills it if that takes more than 20 seconds. */
    @Override
    public void close() throws IOException {
        supervisor.getOutputStream().close();
        try {
            if (!supervisor.waitFor(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                processes().forEach(ProcessHandle::destroyForcibly);
                supervisor.destroyForcibly();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
