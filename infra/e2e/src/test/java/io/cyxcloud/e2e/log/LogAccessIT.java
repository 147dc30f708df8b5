package io.cyxcloud.e2e.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.runtime.access.LogPermissions;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.runtime.pki.CertificateAuthority;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.TestBroker;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tries every role against every topic of a real broker, and clients that have no role. */
@Tag("faults")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class LogAccessIT {
    private static final Path DOCUMENTED = Path.of("../../docs/reference/log-permissions.md");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String PAYLOAD = "written by the operator";

    /** Each client visits many topics, and would pause before each metadata request. */
    private static final Map<String, Object> NO_PAUSES =
            Map.of("retry.backoff.ms", 1, "fetch.max.wait.ms", 1, "linger.ms", 0);

    private Path directory;
    private TestBroker broker;
    private CertificateAuthority authority;

    /** The documented cells of each topic, in the order of the client roles. */
    private final Map<String, List<String>> matrix = new LinkedHashMap<>();

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        broker = TestBroker.start(directory);
        authority = CertificateAuthority.open(broker.pki(), Clock.systemUTC());
        for (String line : Files.readAllLines(DOCUMENTED)) {
            if (line.startsWith("| `")) {
                List<String> cells = Stream.of(line.split("[|`]+", -1)).map(String::strip).toList();
                matrix.put(cells.get(2), cells.subList(4, cells.size() - 1));
            }
        }
        try (Admin admin = Admin.create(broker.access().with(Map.of()));
                Producer<byte[], byte[]> producer = producer(broker.access(), Map.of())) {
            Set<String> existing = admin.listTopics().names().get();
            assertThat(matrix).containsKeys(existing.toArray(String[]::new));
            admin.createTopics(
                            matrix.keySet().stream()
                                    .filter(topic -> !existing.contains(topic))
                                    .map(topic -> new NewTopic(topic, 1, (short) 1))
                                    .toList())
                    .all()
                    .get();
            for (String topic : matrix.keySet()) {
                write(producer, topic);
            }
        }
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    @Test
    void everyRoleHasExactlyTheDocumentedAccessToEveryTopic() throws Exception {
        for (PeerRole role : PeerRole.values()) {
            int column = LogPermissions.CLIENT_ROLES.indexOf(role);
            Map<String, String> documented = new LinkedHashMap<>();
            String undocumented = role == PeerRole.BROKER ? "RWA" : "";
            matrix.forEach((topic, cells) ->
                    documented.put(topic, column < 0 ? undocumented : cells.get(column)));
            assertThat(measure(access(issue(role, "matrix")))).as("%s", role).isEqualTo(documented);
        }
    }

    @Test
    void aDiskCannotUseOtherGroupsTransactionsOrSettings() throws Exception {
        KafkaAccess disk = access(issue(PeerRole.DISK, "n1"));
        assertThat(isAllowed(() -> commit(disk, "cyx-disk-n1"))).isTrue();
        for (String group : List.of("cyx-disk-n10", "cyx-disk-n2", "cyx-placement", "other")) {
            assertThat(isAllowed(() -> commit(disk, group))).as(group).isFalse();
        }
        try (var fencing = producer(disk, Map.of("transactional.id", "cyx-placement-1"));
                Admin admin = Admin.create(disk.with(Map.of()))) {
            assertThat(isAllowed(fencing::initTransactions)).isFalse();
            // The broker forwards these to the controller, with the client's principal.
            String heartbeats = Topics.HEARTBEATS.name();
            var topic = new NewTopic("mine", 1, (short) 1);
            assertThat(isAllowed(() -> admin.createTopics(List.of(topic)).all().get())).isFalse();
            assertThat(isAllowed(() -> admin.deleteTopics(List.of(heartbeats)).all().get()))
                    .isFalse();
            var change =
                    new AlterConfigOp(
                            new ConfigEntry("retention.ms", "1"), AlterConfigOp.OpType.SET);
            var resource = new ConfigResource(ConfigResource.Type.TOPIC, heartbeats);
            assertThat(
                            isAllowed(() ->
                                    admin.incrementalAlterConfigs(Map.of(resource, List.of(change)))
                                            .all()
                                            .get()))
                    .isFalse();
        }
    }

    @Test
    void clientsWithoutAValidCertificateAreRejected() throws Exception {
        try (Admin plaintext = impatientAdmin(KafkaAccess.of(broker.kafka().bootstrapServers()))) {
            assertThat(responds(plaintext)).isFalse();
        }
        assertRejected(
                new KafkaAccess(
                        broker.kafka().bootstrapServers(),
                        Map.of(
                                "security.protocol", "SSL",
                                "ssl.truststore.type", "PEM",
                                "ssl.truststore.location", ca().toString())));
        TlsFiles foreign =
                CertificateAuthority.create(directory.resolve("foreign"), Clock.systemUTC())
                        .issue(new PeerIdentity(PeerRole.OPERATOR, "intruder"), List.of());
        assertRejected(access(new TlsFiles(foreign.certificate(), foreign.key(), ca())));
        assertThat(Commands.output(1, command(foreign, "topics", "create")))
                .contains("authentication with the brokers at", "tls.authority");
    }

    @Test
    void revocationEndsAConnectionAndANewCertificateRestoresIt() throws Exception {
        PeerIdentity disk = new PeerIdentity(PeerRole.DISK, "revoked");
        TlsFiles issued = authority.issue(disk, List.of());
        // A copy of the CA without the revocation list, so that only the broker knows of it.
        Path ca = Files.copy(ca(), directory.resolve("ca.crt"));
        KafkaAccess kafka = access(new TlsFiles(issued.certificate(), issued.key(), ca));
        try (Admin admin = impatientAdmin(kafka)) {
            await().atMost(TIMEOUT).until(() -> responds(admin));
            assertThat(authority.revoke(disk)).isOne();
            awaitRejected(admin);
            var _ = authority.issue(disk, List.of());
            await().atMost(TIMEOUT).until(() -> responds(admin));
        }
    }

    @Test
    void aDeniedCommandNamesTheCause() throws Exception {
        String[] events =
                command(issue(PeerRole.DISK, "curious"), "events", "--topic", "object-commands");
        assertThat(Commands.output(1, events))
                .contains(Topics.OBJECT_COMMANDS.name(), "role operator");
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(directory.resolve("broker.out")).content().contains("denied "));
    }

    @Test
    void thePrintedConfigurationsWorkInKcatAndInKafkasOwnClient() throws Exception {
        Path kcat = Files.writeString(directory.resolve("kcat.conf"), analyst("kcat"));
        assertThat(kcat(kcat, Topics.OBJECT_EVENTS.name())).contains(PAYLOAD);
        assertThat(kcat(kcat, Topics.OBJECT_COMMANDS.name()))
                .containsIgnoringCase("authorization failed")
                .doesNotContain(PAYLOAD);

        Properties java = new Properties();
        java.load(new StringReader(analyst("java")));
        try (var consumer =
                new KafkaConsumer<>(
                        java, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            read(consumer, Topics.OBJECT_EVENTS.name());
            consumer.commitSync();
        }
    }

    /** Returns what the client can do with each topic, in the notation of the documentation. */
    private Map<String, String> measure(KafkaAccess kafka) throws Exception {
        Map<String, String> found = new LinkedHashMap<>();
        try (Admin admin = Admin.create(kafka.with(NO_PAUSES));
                Consumer<byte[], byte[]> consumer = kafka.reader(NO_PAUSES);
                var producer = producer(kafka, Map.of("enable.idempotence", false))) {
            for (String topic : matrix.keySet()) {
                var nothing = Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(0));
                found.put(
                        topic,
                        (isAllowed(() -> read(consumer, topic)) ? "R" : "")
                                + (isAllowed(() -> write(producer, topic)) ? "W" : "")
                                + (isAllowed(() -> admin.deleteRecords(nothing).all().get())
                                        ? "A"
                                        : ""));
            }
        }
        return found;
    }

    private interface Attempt {
        void run() throws Exception;
    }

    /** Returns false if the broker denies the attempt, and throws any other failure. */
    private static boolean isAllowed(Attempt attempt) throws Exception {
        try {
            attempt.run();
            return true;
        } catch (Exception e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof AuthorizationException) {
                    return false;
                }
            }
            throw e;
        }
    }

    private static void read(Consumer<byte[], byte[]> consumer, String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        consumer.assign(List.of(partition));
        consumer.seek(partition, 0);
        assertThat(consumer.poll(TIMEOUT)).as(topic).isNotEmpty();
    }

    private static void write(Producer<byte[], byte[]> producer, String topic) throws Exception {
        byte[] value = PAYLOAD.getBytes(StandardCharsets.UTF_8);
        producer.send(new ProducerRecord<>(topic, 0, new byte[1], value)).get();
    }

    private static void commit(KafkaAccess kafka, String group) {
        try (Consumer<byte[], byte[]> consumer = kafka.reader(Map.of("group.id", group))) {
            TopicPartition commands = new TopicPartition(Topics.DISK_COMMANDS.name(), 0);
            consumer.commitSync(Map.of(commands, new OffsetAndMetadata(0)));
        }
    }

    private static Producer<byte[], byte[]> producer(KafkaAccess kafka, Map<String, ?> overrides) {
        Properties properties = kafka.with(NO_PAUSES);
        properties.putAll(overrides);
        return new KafkaProducer<>(
                properties, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private static void assertRejected(KafkaAccess kafka) {
        try (Admin admin = impatientAdmin(kafka)) {
            awaitRejected(admin);
        }
    }

    /** Waits for a failed handshake. A timeout could also mean that the broker is slow. */
    private static void awaitRejected(Admin admin) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThatThrownBy(() -> admin.describeCluster().nodes().get())
                                .hasCauseInstanceOf(SslAuthenticationException.class));
    }

    private static Admin impatientAdmin(KafkaAccess kafka) {
        return Admin.create(
                kafka.with(Map.of("request.timeout.ms", 2_000, "default.api.timeout.ms", 2_000)));
    }

    private static boolean responds(Admin admin) throws InterruptedException {
        try {
            return !admin.describeCluster().nodes().get().isEmpty();
        } catch (ExecutionException e) {
            return false;
        }
    }

    private Path ca() {
        return broker.pki().resolve("ca.crt");
    }

    private TlsFiles issue(PeerRole role, String name) throws IOException {
        return authority.issue(new PeerIdentity(role, name), List.of());
    }

    private ConfigLoader settings(TlsFiles files) {
        return new ConfigLoader().file(broker.clientConfigFile()).tls(files, "test");
    }

    private KafkaAccess access(TlsFiles files) {
        return BrokerLink.access(settings(files).load().kafka());
    }

    private String[] command(TlsFiles files, String... words) throws IOException {
        Path file = Files.createTempFile(directory, "client", ".yaml");
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(
                List.of("--config", Files.writeString(file, settings(files).toYaml()).toString()));
        return all.toArray(String[]::new);
    }

    private String analyst(String format) {
        return Commands.output(
                "pki",
                "analyst",
                "alice",
                "--format=" + format,
                "--dir=" + broker.pki(),
                "--config=" + broker.clientConfigFile());
    }

    private String kcat(Path config, String topic) throws Exception {
        Path output = directory.resolve("kcat.out");
        Process kcat =
                new ProcessBuilder("kcat", "-F", config.toString(), "-C", "-t", topic, "-c1")
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            assertThat(kcat.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } finally {
            kcat.destroyForcibly();
        }
        return Files.readString(output);
    }
}
