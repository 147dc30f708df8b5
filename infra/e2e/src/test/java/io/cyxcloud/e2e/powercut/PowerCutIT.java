package io.cyxcloud.e2e.powercut;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.cli.dev.DevDirectory;
import io.cyxcloud.cli.dev.DevPorts;
import io.cyxcloud.e2e.support.DevProcess;
import io.cyxcloud.e2e.support.VerifyRunner;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.server.pki.RootCredentials;
import io.cyxcloud.testkit.Seeds;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;

/**
 * A power cut loses nothing that was acknowledged. One ext4 image holds the broker, the nodes, the
 * state stores and the key files of {@code cyxcloud dev}. Its power is cut right after the first
 * start, and again during {@code aws s3 sync} of this repository's sources and other writes. Needs
 * the AWS CLI, and see {@link PowerCutDisk}. {@code -Dsettings=dev.brokers=3,dev.placements=2}
 * tests another layout.
 */
@Tag("faults")
@SuppressWarnings("NullAway.Init") // set by JUnit and by the test
class PowerCutIT {
    private static final Path SOURCES = Path.of("../..").toAbsolutePath().normalize();
    private static final Pattern UPLOADED = Pattern.compile("(?m)^upload: .* to s3://tree/(.*)\\n");
    private static final int FILES_BEFORE_CUT = 150;
    private static final int FIRST_BYTES = 300_000;

    /** The power is cut while checkpoints are written and the log is truncated. */
    private static final String CHECKPOINTS = "log.backupEvery=1s,log.retention=8s";

    @TempDir private Path directory;
    private Path data;

    @Test
    void acknowledgedWritesSurvive() throws Exception {
        long seed = Seeds.next();
        try (PowerCutDisk disk = new PowerCutDisk(directory)) {
            data = disk.root().resolve("data");
            try (DevProcess _ = start();
                    TestBucketClient first = root("first")) {
                first.createBucket();
                first.put("object", FIRST_BYTES);
            }
            cutPower(disk);

            JsonNode disabled;
            PowerCutWriters writers;
            try (DevProcess dev = start();
                    TestBucketClient objects = root("objects");
                    TestBucketClient tree = root("tree")) {
                objects.createBucket();
                tree.createBucket();
                disabled = createAccessKey();
                writers = new PowerCutWriters(objects.client(), "objects", seed);
                Commands.output(
                        "keys", "rotate", "--key-file", DevDirectory.keyFile(data).toString());
                cyxcloud("user", "key", "disable", disabled.get("accessKey").asText());
                killDuringSync(dev, writers);
            }
            cutPower(disk);

            try (DevProcess _ = start();
                    TestBucketClient first = root("first");
                    TestBucketClient objects = root("objects");
                    TestBucketClient tree = root("tree");
                    TestBucketClient ofUser = as(disabled)) {
                assertThat(first.get("object"))
                        .isEqualTo(TestBucketClient.content("object", FIRST_BYTES));
                writers.check(objects);
                checkTree(tree);
                assertThat(TestBucketClient.rejection(ofUser::keys).awsErrorDetails().errorCode())
                        .isEqualTo("InvalidAccessKeyId");
                assertThat(cyxcloud("user", "key", "list", "alice"))
                        .contains(disabled.get("accessKey").asText());
                first.put("after", FIRST_BYTES);
                checkHealth();
            }
        }
    }

    /** Closing the result kills every process of the cluster. */
    private DevProcess start() throws IOException {
        DevProcess dev =
                new DevProcess(
                        data,
                        directory.resolve("dev.out"),
                        (CHECKPOINTS + "," + System.getProperty("settings", "dev.brokers=1"))
                                .split(","));
        try {
            dev.awaitReady();
            return dev;
        } catch (IOException | RuntimeException | AssertionError e) {
            dev.close();
            throw e;
        }
    }

    /** Also checks the files that a restart would silently generate again if they were lost. */
    private void cutPower(PowerCutDisk disk) throws IOException {
        Map<Path, String> before = identityFiles();
        assertThat(before)
                .containsKeys(
                        DevDirectory.keyFile(data),
                        data.resolve("pki/ca.key"),
                        data.resolve("credentials"));
        disk.cutPower();
        assertThat(identityFiles()).isEqualTo(before);
    }

    private Map<Path, String> identityFiles() throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (data.relativize(file)
                        .toString()
                        .matches(
                                "credentials|[^/]*\\.yaml|(keys|pki)/.*|.*/node-id|broker/(meta\\.properties|bootstrap\\.checkpoint)")) {
                    contents.put(file, HexFormat.of().formatHex(Files.readAllBytes(file)));
                }
            }
        }
        return contents;
    }

    private JsonNode createAccessKey() throws IOException {
        cyxcloud("user", "create", "alice");
        JsonNode key = Json.MAPPER.readTree(cyxcloud("user", "key", "create", "alice", "--json"));
        try (TestBucketClient own = as(key)) {
            await().atMost(DevProcess.WAIT_MAX).ignoreExceptions().untilAsserted(own::createBucket);
        }
        return key;
    }

    private void killDuringSync(DevProcess dev, PowerCutWriters writers) throws IOException {
        writers.awaitProgress();
        ProcessBuilder command =
                new ProcessBuilder(
                                "aws",
                                "--endpoint-url",
                                endpoint().toString(),
                                "s3",
                                "sync",
                                "--no-progress",
                                "--exclude=*",
                                "--include=*/src/*",
                                "--exclude=*/target/*",
                                SOURCES.toString(),
                                "s3://tree")
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("sync.out").toFile());
        command.environment().keySet().removeIf(name -> name.startsWith("AWS_"));
        Path credentials =
                Files.copy(data.resolve("credentials"), directory.resolve("credentials"));
        command.environment().put("AWS_SHARED_CREDENTIALS_FILE", credentials.toString());
        command.environment().put("AWS_DEFAULT_REGION", "us-east-1");
        Process sync = command.start();
        try {
            await().atMost(DevProcess.WAIT_MAX)
                    .until(() -> uploaded().size() >= FILES_BEFORE_CUT || !sync.isAlive());
            writers.awaitProgress();
            dev.kill();
            writers.awaitEnd();
            assertThat(sync.isAlive()).as("the cut interrupts the sync: %s", syncOutput()).isTrue();
        } finally {
            sync.descendants().forEach(ProcessHandle::destroyForcibly);
            sync.destroyForcibly().onExit().join();
        }
    }

    /** Checks that all acknowledged files exist and that every listed file is complete. */
    private void checkTree(TestBucketClient tree) throws IOException {
        List<String> listed = tree.keys();
        assertThat(listed).containsAll(uploaded());
        for (String key : listed) {
            assertThat(SOURCES.resolve(key)).hasBinaryContent(tree.get(key));
        }
        System.out.println(uploaded().size() + " files acknowledged, " + listed.size() + " stored");
    }

    /** Repair first rebuilds the shards that were in flight beyond their chunk's write quorum. */
    private void checkHealth() {
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    assertThat(new VerifyRunner(data).differences("--deep")).isEmpty();
                    assertThat(cyxcloud("status")).contains("HEALTHY");
                });
    }

    private List<String> uploaded() throws IOException {
        return UPLOADED.matcher(syncOutput()).results().map(line -> line.group(1)).toList();
    }

    private String syncOutput() throws IOException {
        return Files.readString(directory.resolve("sync.out"));
    }

    private String cyxcloud(String... arguments) {
        return Commands.output(
                Stream.concat(Stream.of(arguments), Stream.of("--data", data.toString()))
                        .toArray(String[]::new));
    }

    private TestBucketClient root(String bucket) {
        RootCredentials root = RootCredentials.read(data.resolve("credentials"));
        return client(root.accessKey(), root.secret(), bucket);
    }

    private TestBucketClient as(JsonNode key) {
        return client(key.get("accessKey").asText(), key.get("secret").asText(), "of-alice");
    }

    private TestBucketClient client(String accessKey, String secret, String bucket) {
        var credentials =
                StaticCredentialsProvider.create(AwsBasicCredentials.create(accessKey, secret));
        return new TestBucketClient(endpoint(), credentials, bucket, 1);
    }

    private URI endpoint() {
        return URI.create("http://127.0.0.1:" + DevPorts.read(data).orElseThrow().gateway());
    }
}
