package io.cyxcloud.infra.dev;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.infra.OperatorException;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A PostgreSQL for the tables of a development cluster, on 127.0.0.1, without a password. */
public final class DevDatabase implements AutoCloseable {
    private static final Duration START_MAX = Duration.ofMinutes(1);
    private static final Duration LEFTOVER_MAX = Duration.ofSeconds(20);

    private final EmbeddedPostgres postgres;

    private DevDatabase(EmbeddedPostgres postgres) {
        this.postgres = postgres;
    }

    /** Where it is, once it runs. */
    public static String jdbcUrl(int port) {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=postgres";
    }

    /** What to type to look into it. */
    static String psql(int port) {
        return "psql -h 127.0.0.1 -p " + port + " -U postgres";
    }

    /**
     * Starts it, with what it had.
     *
     * @param folder of its software and its files
     */
    static DevDatabase start(Path folder, int port) {
        Path files = folder.resolve("files").toAbsolutePath();
        try {
            DurableFiles.createDirectories(folder);
            stopLeftover(files.resolve("postmaster.pid"));
            return new DevDatabase(
                    EmbeddedPostgres.builder()
                            .setOverrideWorkingDirectory(folder.toAbsolutePath().toFile())
                            .setDataDirectory(files)
                            .setCleanDataDirectory(false)
                            .setPort(port)
                            .setServerConfig("fsync", "on") // it is off otherwise
                            .setPGStartupWait(START_MAX)
                            .start());
        } catch (IOException | IllegalStateException e) {
            throw new OperatorException(
                    "PostgreSQL does not start here ("
                            + e.getMessage()
                            + "); projection.jdbcUrl may name one that runs",
                    e);
        }
    }

    /** One whose cluster was killed goes on without it. */
    private static void stopLeftover(Path pidFile) throws IOException {
        if (!Files.exists(pidFile)) {
            return;
        }
        long pid = Long.parseLong(Files.readAllLines(pidFile).getFirst().strip());
        Optional<ProcessHandle> running =
                ProcessHandle.of(pid)
                        .filter(process ->
                                process.info().command().orElse("").endsWith("postgres"));
        if (running.isEmpty()) {
            return;
        }
        // its fast stop, which does not wait for those who are connected
        new ProcessBuilder("kill", "-INT", String.valueOf(pid)).inheritIO().start();
        try {
            running.get().onExit().get(LEFTOVER_MAX.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("that of an earlier start, pid " + pid + ", does not end", e);
        }
    }

    @Override
    public void close() throws IOException {
        postgres.close();
    }
}
