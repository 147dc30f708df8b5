package io.cyxcloud.testkit.cluster;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.runtime.pki.CertificateAuthority;
import io.cyxcloud.server.roles.RoleKind;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** A broker in a separate process, with all topics created. */
public final class TestBroker implements AutoCloseable {
    private final Path directory;
    private final ConfigLoader settings;
    private CommandProcess process;

    private TestBroker(Path directory, ConfigLoader settings) throws IOException {
        this.directory = directory;
        this.settings = settings;
        this.process = launch();
    }

    public static TestBroker start(Path directory) throws Exception {
        ConfigLoader settings =
                new ConfigLoader()
                        .set("machine.port", String.valueOf(TestPorts.next()), "test")
                        .set("broker.controllerPort", String.valueOf(TestPorts.next()), "test")
                        .set("machine.dataDir", directory.toString(), "test")
                        .set("kafka.replicationFactor", "1", "test");
        settings.set(
                "kafka.bootstrapServers", "127.0.0.1:" + settings.load().machine().port(), "test");
        settings.tls(issue(directory, PeerRole.OPERATOR, "test"), "test");
        TestBroker broker = new TestBroker(directory, settings);
        Files.writeString(broker.clientConfigFile(), settings.toYaml());
        try (BrokerLink link = new BrokerLink(broker.kafka())) {
            link.awaitBroker();
            var _ = link.createTopics();
        }
        return broker;
    }

    /** Returns the configuration for connecting to this broker. */
    public CyxConfig.Kafka kafka() {
        return settings.load().kafka();
    }

    /** Returns the connection settings, with the operator's permissions. */
    public KafkaAccess access() {
        return BrokerLink.access(kafka());
    }

    /** Returns a file with which commands connect to this broker, given as {@code --config}. */
    public Path clientConfigFile() {
        return directory.resolve("client.yaml");
    }

    /** Returns the same configuration with a wait limit of one second. */
    public CyxConfig.Kafka kafkaWithShortWait() {
        return settings.copy().set("kafka.waitMax", "1s", "test").load().kafka();
    }

    /** Returns the directory of the CA that the broker trusts. */
    public Path pki() {
        return directory.resolve("pki");
    }

    public CommandProcess process() {
        return process;
    }

    /** Starts the broker again after it has exited. */
    public void restart() throws Exception {
        process = launch();
        try (BrokerLink link = new BrokerLink(kafka())) {
            link.awaitTopics();
        }
    }

    /**
     * Returns a read-committed consumer of the topic's first partitions, starting at the beginning.
     */
    public Consumer<byte[], byte[]> reader(Topic<?> topic, int partitions) {
        Properties properties =
                BrokerLink.access(kafka())
                        .with(
                                Map.of(
                                        "isolation.level",
                                        "read_committed",
                                        "auto.offset.reset",
                                        "earliest"));
        Consumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(
                        properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.assign(
                IntStream.range(0, partitions)
                        .mapToObj(p -> new TopicPartition(topic.name(), p))
                        .toList());
        return consumer;
    }

    @Override
    public void close() {
        process.close();
    }

    private static TlsFiles issue(Path directory, PeerRole role, String name) throws IOException {
        return CertificateAuthority.openOrCreate(directory.resolve("pki"), Clock.systemUTC())
                .issueIfAbsent(new PeerIdentity(role, name), List.of());
    }

    private CommandProcess launch() throws IOException {
        ConfigLoader own = settings.copy().tls(issue(directory, PeerRole.BROKER, "broker"), "test");
        return CommandProcess.role(
                directory, "broker", RoleKind.BROKER, own, TestInstallation.SHORT_LIVED);
    }
}
