package io.cyxcloud.e2e.log;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.cli.dev.DevDirectory;
import io.cyxcloud.cli.dev.DevPorts;
import io.cyxcloud.e2e.support.DevProcess;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.server.pki.RootCredentials;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;

/**
 * A dev cluster with a topic prefix. The prefix applies to a whole JVM, so the cluster and every
 * command run in processes of their own.
 */
final class PrefixedCluster implements AutoCloseable {
    private static final int RETRIES_MAX = 5;
    private static final Pattern NO_BROKER =
            Pattern.compile("no broker responds|has not finished at|topics are missing");

    private final Path directory;
    private final String prefix;
    private final List<String> settings;
    private @Nullable DevProcess dev;

    /**
     * Starts nothing yet.
     *
     * @param settings KEY=VALUE pairs for the cluster and its commands
     */
    PrefixedCluster(Path directory, String prefix, String... settings) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.prefix = prefix;
        this.settings = List.of(settings);
    }

    /** Starts the cluster, after killing it if it runs. */
    void start() throws IOException {
        kill();
        String[] all =
                Stream.concat(settings.stream(), Stream.of("kafka.topicPrefix=" + prefix))
                        .toArray(String[]::new);
        dev = new DevProcess(data(), directory.resolve("dev.out"), all);
        dev.awaitReady();
    }

    Path keyFile() {
        return DevDirectory.keyFile(data());
    }

    KafkaAccess kafka() {
        return requireNonNull(dev).kafka();
    }

    TestBucketClient bucket(String name) {
        RootCredentials root = RootCredentials.read(data().resolve("credentials"));
        return bucket(name, root.accessKey(), root.secret());
    }

    TestBucketClient bucket(String name, String accessKey, String secret) {
        URI endpoint =
                URI.create("http://127.0.0.1:" + DevPorts.read(data()).orElseThrow().gateway());
        var credentials =
                StaticCredentialsProvider.create(AwsBasicCredentials.create(accessKey, secret));
        return new TestBucketClient(endpoint, credentials, name, 10);
    }

    /** Runs a command that finds the prefix in the cluster's directory, and returns its output. */
    String run(int exitCode, String... arguments) throws IOException, InterruptedException {
        Output output = tryRun(arguments);
        assertThat(output.exitCode()).as(output.text()).isEqualTo(exitCode);
        return output.text();
    }

    record Output(int exitCode, String text) {}

    Output tryRun(String... arguments) throws IOException, InterruptedException {
        return execute(
                Stream.concat(Stream.of(arguments), Stream.of("--data", data().toString()))
                        .toList());
    }

    /** Runs a command that needs no cluster directory. */
    String runWithoutCluster(String... arguments) throws IOException, InterruptedException {
        Output output =
                execute(
                        Stream.concat(
                                        Stream.of(arguments),
                                        Stream.of("--set", "kafka.topicPrefix=" + prefix))
                                .toList());
        assertThat(output.exitCode()).as(output.text()).isZero();
        return output.text();
    }

    /** A command waits only five seconds for the brokers, and has done nothing if it gives up. */
    private Output execute(List<String> arguments) throws IOException, InterruptedException {
        Output output = executeOnce(arguments);
        for (int i = 0;
                i < RETRIES_MAX
                        && output.exitCode() != 0
                        && NO_BROKER.matcher(output.text()).find();
                i++) {
            output = executeOnce(arguments);
        }
        return output;
    }

    private Output executeOnce(List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(
                List.of(
                        "--add-modules=jdk.incubator.vector",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx512m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "io.cyxcloud.cli.CyxCloud"));
        command.addAll(arguments);
        settings.forEach(setting -> command.addAll(List.of("--set", setting)));
        Path file = directory.resolve("command.out");
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(file.toFile())
                        .start();
        try {
            assertThat(process.waitFor(DevProcess.WAIT_MAX.multipliedBy(2)))
                    .as("%s: %s", arguments, Files.readString(file))
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        return new Output(
                process.exitValue(),
                Files.readString(file).replaceAll("(?m)^(WARNING:|Picked up).*\\R", ""));
    }

    private Path data() {
        return directory.resolve("data");
    }

    @Override
    public void close() {
        kill();
    }

    void kill() {
        if (dev != null) {
            dev.close();
        }
    }
}
