package io.cyxcloud.e2e.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.kafka.broker.BrokerServer;
import io.cyxcloud.placement.endoffsets.KafkaEndOffsets;
import io.cyxcloud.placement.query.LocalBrokers;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.pki.CertificateAuthority;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests against an external Kafka broker that requires TLS and a password. */
@Tag("faults")
class SecuredBrokerIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String LOGIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required"
                    + " username=cyx password=secret user_cyx=secret;";

    @TempDir private Path directory;

    @Test
    void endOffsetIncludesAllEarlierAppends() throws Exception {
        TlsFiles tls =
                CertificateAuthority.openOrCreate(directory.resolve("pki"), Clock.systemUTC())
                        .issue(new PeerIdentity(PeerRole.OPERATOR, "broker"), List.of());
        KafkaAccess kafka =
                new KafkaAccess(
                        "127.0.0.1:" + TestPorts.next(),
                        Map.of(
                                "security.protocol",
                                "SASL_SSL",
                                "sasl.mechanism",
                                "PLAIN",
                                "sasl.jaas.config",
                                LOGIN,
                                "ssl.truststore.type",
                                "PEM",
                                "ssl.truststore.location",
                                tls.authority().toString()));
        // long enough that an unflushed record never arrives
        var limits = new EventLog.Limits(600_000, 1 << 20, TIMEOUT, Duration.ofHours(1), true);
        var topic = Topics.OBJECT_COMMANDS;
        Process broker = start(kafka, tls);
        try (Admin admin = Admin.create(kafka.with(Map.of()));
                EventLog log = new EventLog(kafka, "it", limits);
                KafkaEndOffsets ends = new KafkaEndOffsets(kafka, LocalBrokers.NONE)) {
            admin.createTopics(List.of(new NewTopic(topic.name(), 1, (short) 1))).all().get();
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> ends.endOffset(topic, 0).get() == 0);

            for (long count = 1; count <= 100; count++) {
                var command = new IdleTick(new CommandId(UUID.randomUUID()));
                assertThat(log.append(topic, 0, new byte[1], command)).succeedsWithin(TIMEOUT);
                assertThat(ends.endOffset(topic, 0)).succeedsWithin(TIMEOUT).isEqualTo(count);
            }
        } finally {
            broker.destroyForcibly().waitFor();
        }
    }

    private Process start(KafkaAccess kafka, TlsFiles tls) throws IOException {
        Path data = Files.createDirectory(directory.resolve("data"));
        BrokerServer.format(new ConfigLoader().load().broker(), data);
        Path keys =
                Files.writeString(
                        directory.resolve("keys.pem"),
                        Files.readString(tls.key()) + Files.readString(tls.certificate()));
        String settings =
                """
                process.roles=broker,controller
                node.id=1
                controller.quorum.voters=1@127.0.0.1:%1$d
                controller.listener.names=CONTROLLER
                listeners=CLIENT://%2$s,CONTROLLER://127.0.0.1:%1$d
                listener.security.protocol.map=CLIENT:SASL_SSL,CONTROLLER:PLAINTEXT
                inter.broker.listener.name=CLIENT
                sasl.enabled.mechanisms=PLAIN
                sasl.mechanism.inter.broker.protocol=PLAIN
                listener.name.client.plain.sasl.jaas.config=%3$s
                ssl.keystore.type=PEM
                ssl.keystore.location=%4$s
                ssl.truststore.type=PEM
                ssl.truststore.location=%5$s
                log.dirs=%6$s
                """
                        .formatted(
                                TestPorts.next(),
                                kafka.bootstrapServers(),
                                LOGIN,
                                keys,
                                tls.authority(),
                                data);
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx400m",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "kafka.Kafka",
                        Files.writeString(directory.resolve("server.properties"), settings)
                                .toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("broker.log").toFile())
                .start();
    }
}
