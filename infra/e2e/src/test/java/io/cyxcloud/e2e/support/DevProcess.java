package io.cyxcloud.e2e.support;

import static org.awaitility.Awaitility.await;

import io.cyxcloud.cli.dev.DevDirectory;
import io.cyxcloud.cli.dev.DevPorts;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.config.ConfigLoader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** {@code cyxcloud dev} in a process of its own, on free ports, so that it can be signalled. */
public final class DevProcess implements AutoCloseable {
    public static final Duration WAIT_MAX = Duration.ofMinutes(2);

    private static final List<String> JAVA_FLAGS =
            List.of(
                    "--add-modules=jdk.incubator.vector",
                    "--enable-native-access=ALL-UNNAMED",
                    "--sun-misc-unsafe-memory-access=allow",
                    "--add-opens=java.base/java.nio=ALL-UNNAMED",
                    "-XX:+UseSerialGC",
                    "-XX:MetaspaceSize=256m",
                    "-Xms256m",
                    "-Xmx512m");
    private static final List<String> SETTINGS =
            List.of(
                    "gateway.port=0",
                    "broker.port=0",
                    "broker.controllerPort=0",
                    "placement.port=0",
                    "dev.nodePort=0",
                    "dev.console=false",
                    "ingest.packAfter=1d",
                    "dev.javaFlags=-XX:TieredStopAtLevel=1");

    private final Process process;
    private final Path data;
    private final Path output;

    /**
     * Starts the process and returns at once.
     *
     * @param output receives standard output and standard error
     */
    public DevProcess(Path data, Path output, String... settings) throws IOException {
        // a test run in the background inherits an ignored SIGINT
        List<String> command = new ArrayList<>(List.of("env", "--default-signal=INT"));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JAVA_FLAGS);
        command.addAll(ShortLivedJvmFlags.FLAGS);
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of("io.cyxcloud.cli.CyxCloud", "dev", "--data", data.toString()));
        Stream.concat(SETTINGS.stream(), Stream.of(settings))
                .forEach(setting -> command.addAll(List.of("--set", setting)));
        this.data = data;
        this.output = output;
        this.process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    /** Returns the operator's connection settings for the brokers of the started cluster. */
    public KafkaAccess kafka() {
        String brokers = DevPorts.read(data).orElseThrow().bootstrapServers();
        return BrokerLink.access(
                new ConfigLoader()
                        .tls(DevDirectory.operator(data), "test")
                        .set("kafka.bootstrapServers", brokers, "test")
                        .load()
                        .kafka());
    }

    public String output() throws IOException {
        return Files.readString(output);
    }

    /** Waits until the cluster accepts writes. */
    public void awaitReady() throws IOException {
        await().atMost(WAIT_MAX).until(() -> !process.isAlive() || output().contains("Ready in"));
        if (!process.isAlive()) {
            throw new AssertionError("the cluster did not start:\n" + output());
        }
    }

    /** Waits until the broker's JVM has started. */
    public ProcessHandle awaitBroker() {
        return await().atMost(WAIT_MAX)
                .until(
                        () ->
                                process.children()
                                        .filter(child ->
                                                child.info().command().orElse("").endsWith("java"))
                                        .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    public int awaitExitCode() {
        await().atMost(WAIT_MAX).until(() -> !process.isAlive());
        return process.exitValue();
    }

    /** Returns whether a process has ended, even if its parent has not reaped it yet. */
    public static boolean hasEnded(ProcessHandle process) {
        // the main thread becomes a zombie while other threads may still hold files
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
            return process.info().command().isEmpty() && threads.count() <= 1;
        } catch (IOException | UncheckedIOException e) {
            return !process.isAlive();
        }
    }

    /** Kills the process and its children with SIGKILL, and waits until they have ended. */
    public void kill() {
        List<ProcessHandle> all =
                Stream.concat(process.descendants(), Stream.of(handle())).toList();
        all.forEach(ProcessHandle::destroyForcibly);
        await().atMost(WAIT_MAX).until(() -> all.stream().allMatch(DevProcess::hasEnded));
    }

    @Override
    public void close() {
        if (process.isAlive()) {
            kill();
        }
    }
}
