package io.cyxcloud.e2e.log;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.CommandProcess;
import io.cyxcloud.testkit.cluster.SeparateRoles;
import io.cyxcloud.testkit.cluster.SeparateRoles.Layout;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.io.IOException;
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
 * Separate roles with a topic prefix. The prefix applies to a whole JVM, so the cluster and every
 * command run in processes of their own.
 */
final class PrefixedCluster implements AutoCloseable {
    private static final int RETRIES_MAX = 5;
    private static final Pattern NO_BROKER =
            Pattern.compile("no broker responds|has not finished at|topics are missing");

    private final Path directory;
    private final String prefix;
    private final List<String> settings;
    private @Nullable SeparateRoles roles;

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
    void start() throws Exception {
        kill();
        String[] all =
                Stream.concat(
                                settings.stream(),
                                Stream.of("kafka.topicPrefix=" + prefix, "log.checkpoints=true"))
                        .toArray(String[]::new);
        boolean isExternal =
                settings.stream().anyMatch(one -> one.startsWith("kafka.bootstrapServers"));
        roles =
                SeparateRoles.start(
                        directory.resolve("data"),
                        new Layout(isExternal ? 0 : 1, 1, 1, 1, 1, true),
                        all);
    }

    void startWorker() throws Exception {
        roles().start("worker");
    }

    Path keyFile() {
        return roles().secrets().keyFile();
    }

    KafkaAccess kafka() {
        return BrokerLink.access(
                roles().configuration(PeerRole.OPERATOR)
                        .set("kafka.topicPrefix", "", "test")
                        .load()
                        .kafka());
    }

    TestBucketClient bucket(String name) {
        RootCredentials root = roles().root();
        return bucket(name, root.accessKey(), root.secret());
    }

    TestBucketClient bucket(String name, String accessKey, String secret) {

        var credentials =
                StaticCredentialsProvider.create(AwsBasicCredentials.create(accessKey, secret));
        return new TestBucketClient(roles().endpoint(), credentials, name, 10);
    }

    /** Runs a command on the running cluster, and returns its output. */
    String run(int exitCode, String... arguments) throws IOException, InterruptedException {
        Output output = tryRun(arguments);
        assertThat(output.exitCode()).as(output.text()).isEqualTo(exitCode);
        return output.text();
    }

    record Output(int exitCode, String text) {}

    Output tryRun(String... arguments) throws IOException, InterruptedException {
        return execute(Stream.concat(Stream.of(arguments), Stream.of(roles().option())).toList());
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
        List<String> command = new ArrayList<>(arguments);
        settings.forEach(setting -> command.addAll(List.of("--set", setting)));
        try (var process =
                new CommandProcess(
                        directory.resolve("command.out"),
                        List.of(),
                        command.toArray(String[]::new))) {
            return new Output(
                    process.awaitExitCode(),
                    process.output().replaceAll("(?m)^(WARNING:|Picked up).*\\R", ""));
        }
    }

    private SeparateRoles roles() {
        return requireNonNull(roles);
    }

    @Override
    public void close() {
        kill();
    }

    void kill() {
        if (roles != null) {
            roles.close();
        }
    }
}
