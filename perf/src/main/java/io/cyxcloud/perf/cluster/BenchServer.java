package io.cyxcloud.perf.cluster;

import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.runtime.process.ServerLog;
import io.cyxcloud.server.machine.MachineOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/**
 * A running S3 server. Every benchmark starts CyxCloud through {@link #start}.
 *
 * @param process the root of its process tree; closing it kills the server
 */
public record BenchServer(URI endpoint, AwsCredentials credentials, ServerProcess process) {
    /** The checkout that runs this benchmark. */
    public static final Path HOME =
            Path.of(System.getProperty("cyxcloud.home", ".")).toAbsolutePath();

    public static final String LAUNCHER = "cyxcloud";

    /** The only variable that is passed on. The others would change the default settings. */
    public static final String JAVA_OPTIONS = "CYXCLOUD_JAVA_OPTS";

    /** The fewest disks for RS(10,4). */
    public static final int DISKS_WIDE = 14;

    /** The disks before this one hold the log, and the last one holds the state stores. */
    public static final int FIRST_PLAIN_DISK = 4;

    private static final Pattern BANNER =
            Pattern.compile("endpoint +(http://\\S+)(?s:.*?)credentials in (.+)");

    /**
     * Starts {@code cyxcloud server} of a checkout on loopback, with its {@linkplain #disk disks}
     * in a directory, and returns once it is ready. A failed start leaves no process behind.
     */
    public static BenchServer start(
            String name, Path home, Path directory, int diskCount, List<String> options)
            throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                home.resolve(LAUNCHER).toString(),
                                "server",
                                "--address=127.0.0.1"));
        command.addAll(options);
        for (int number = 1; number <= diskCount; number++) {
            command.add(Files.createDirectories(disk(directory, number)).toString());
        }
        command.add("--port=" + MachineOptions.freePort());
        ProcessBuilder builder = isolated(command, directory);
        // Benchmarks read the details. An older checkout prints them anyway, and rejects the
        // variable.
        if (home.equals(HOME)) {
            builder.environment().put(ServerLog.VARIABLE, "-");
        }
        ServerProcess process = new ServerProcess(name, builder, directory.resolve("output"));
        try {
            process.await(() -> process.output().contains("Ready in"));
            Matcher banner = BANNER.matcher(process.output());
            if (!banner.find()) {
                throw process.failure("did not print its endpoint and credentials file");
            }
            RootCredentials root = RootCredentials.read(Path.of(banner.group(2)));
            return new BenchServer(
                    URI.create(banner.group(1)),
                    AwsBasicCredentials.create(root.accessKey(), root.secret()),
                    process);
        } catch (IOException | InterruptedException | RuntimeException e) {
            process.close();
            throw e;
        }
    }

    /** Prepares a command that runs in a directory, without settings from the environment. */
    public static ProcessBuilder isolated(List<String> command, Path directory) {
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment()
                .keySet()
                .removeIf(key ->
                        key.equals("AWS_ENDPOINT_URL")
                                || key.startsWith("MINIO_")
                                || (key.startsWith("CYXCLOUD_") && !key.equals(JAVA_OPTIONS)));
        return builder;
    }

    /** Returns the absolute path of a server's disk, counted from 1. */
    public static Path disk(Path directory, int number) {
        return MachineOptions.disksIn(directory, number).getLast().toAbsolutePath();
    }

    /** Takes a disk from a running server. */
    static void pullDisk(Path disk) throws IOException {
        Files.move(disk, disk.resolveSibling("pulled-" + disk.getFileName()));
        // The server would format a new disk at a path that stays missing.
        Files.createFile(disk);
    }

    /** Deletes the state stores of a stopped server, and throws if its last disk has none. */
    public static void deleteState(Path directory, int diskCount) throws IOException {
        Path state =
                Disk.in(disk(directory, diskCount))
                        .map(Disk::state)
                        .filter(Files::isDirectory)
                        .orElseThrow(
                                () -> new IOException("found no state stores in " + directory));
        DirectoryTree.delete(state);
    }
}
