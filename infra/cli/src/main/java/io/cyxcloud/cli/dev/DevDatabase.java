package io.cyxcloud.cli.dev;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.process.ProcessProgress;
import io.cyxcloud.server.process.StartupWatch;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * An embedded PostgreSQL server for a development cluster's projection. It listens on 127.0.0.1
 * without a password.
 */
public final class DevDatabase implements AutoCloseable {
    /** Effectively no limit: a {@link StartupWatch} decides when recovery has stalled. */
    private static final Duration START_TIMEOUT = Duration.ofDays(7);

    /**
     * PostgreSQL runs as a daemon and would outlive a killed cluster. This script stops it when its
     * standard input closes. It retries briefly, because the server may be about to start.
     */
    private static final String WATCHDOG =
            """
            trap '' INT TERM HUP
            while read -r _; do :; done
            for _ in 1 2 3 4 5; do
              read -r pid <"$1" && grep -q postgres "/proc/$pid/comm" && exec kill -INT "$pid"
              sleep 1
            done
            """;

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

    private final EmbeddedPostgres postgres;
    private final Process watchdog;

    private DevDatabase(EmbeddedPostgres postgres, Process watchdog) {
        this.watchdog = watchdog;
        this.postgres = postgres;
    }

    /** Returns the JDBC URL of the server on the given port. */
    public static String jdbcUrl(int port) {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=postgres";
    }

    /** Returns the psql command that connects to the server. */
    static String psql(int port) {
        return "psql -h 127.0.0.1 -p " + port + " -U postgres";
    }

    /**
     * Starts the server, keeping any existing data.
     *
     * @param directory directory for its binaries and data files
     */
    public static DevDatabase start(Path directory, int port, StartupWatch startup)
            throws IOException, InterruptedException {
        Path files = directory.resolve("files").toAbsolutePath();
        Path pidFile = files.resolve("postmaster.pid");
        DurableFiles.createDirectories(directory);
        stopServer(pidFile);
        Process watchdog =
                new ProcessBuilder("bash", "-c", WATCHDOG, "postgres-watchdog", pidFile.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        FutureTask<EmbeddedPostgres> starting =
                new FutureTask<>(
                        EmbeddedPostgres.builder()
                                        .setOverrideWorkingDirectory(
                                                directory.toAbsolutePath().toFile())
                                        .setDataDirectory(files)
                                        .setCleanDataDirectory(false)
                                        .setPort(port)
                                        .setServerConfig(
                                                "fsync",
                                                "on") // The library disables fsync by default.
                                        .setPGStartupWait(START_TIMEOUT)
                                ::start);
        Thread.ofPlatform().daemon().name("postgres-start").start(starting);
        try {
            startup.await(
                    () -> starting.isDone() ? Optional.empty() : Optional.of(progress(pidFile)));
            syncBinaries(directory);
            return new DevDatabase(starting.get(), watchdog);
        } catch (ExecutionException | OperatorException e) {
            abandon(starting, pidFile, watchdog);
            throw new OperatorException(
                    "PostgreSQL failed to start ("
                            + e.getMessage()
                            + "); set projection.jdbcUrl to use an existing database",
                    e);
        } catch (IOException | InterruptedException e) {
            abandon(starting, pidFile, watchdog);
            throw e;
        }
    }

    private static String progress(Path pidFile) {
        // a child of the server replays the write-ahead log
        return server(pidFile).stream()
                .flatMap(ProcessHandle::children)
                .map(ProcessProgress::describe)
                .distinct()
                .reduce("PostgreSQL is starting", (text, work) -> text + ", " + work);
    }

    /** Syncs the binaries, which the library unpacks once without syncing. */
    private static void syncBinaries(Path directory) throws IOException {
        try (var unpacked = Files.newDirectoryStream(directory, "PG-*")) {
            for (Path binaries : unpacked) {
                DurableFiles.syncTree(binaries);
            }
        }
    }

    private static void abandon(FutureTask<?> starting, Path pidFile, Process watchdog)
            throws IOException {
        starting.cancel(true);
        watchdog.getOutputStream().close();
        stopServer(pidFile);
        watchdog.onExit().join();
    }

    private static Optional<ProcessHandle> server(Path pidFile) {
        try {
            return Files.readAllLines(pidFile).stream()
                    .findFirst()
                    .flatMap(line -> ProcessHandle.of(Long.parseLong(line.strip())))
                    .filter(process -> process.info().command().orElse("").endsWith("postgres"));
        } catch (IOException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** Stops the server named in a pid file, if it is running. */
    private static void stopServer(Path pidFile) throws IOException {
        Optional<ProcessHandle> running = server(pidFile);
        if (running.isEmpty()) {
            return;
        }
        long pid = running.get().pid();
        // SIGINT requests a fast shutdown, which does not wait for clients.
        new ProcessBuilder("kill", "-INT", String.valueOf(pid)).inheritIO().start();
        try {
            running.get().onExit().get(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(
                    "the PostgreSQL server of an earlier run, pid " + pid + ", did not stop", e);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            postgres.close();
        } finally {
            watchdog.destroyForcibly().onExit().join();
        }
    }
}
