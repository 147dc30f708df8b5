package io.cyxcloud.infra.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.object.ObjectCommand.NoteTime;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.infra.config.ConfigLoader;
import io.cyxcloud.infra.pki.ClusterAuthority;
import io.cyxcloud.placement.query.KafkaLogEnds;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests against an external Kafka broker that requires TLS and a password.
 */
class SecuredBrokerIT {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String LOGIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required"
                    + " username=cyx password=secret user_cyx=secret;";

    @TempDir private Path folder;

    @Test
    void everyEndThatIsToldHasWhatWasAppendedBefore() throws Exception {
        TlsFiles tls =
                ClusterAuthority.openOrCreate(folder.resolve("pki"), Clock.systemUTC())
                        .issue(new PeerIdentity(PeerRole.OPERATOR, "broker"), List.of());
        KafkaAccess kafka =
                new KafkaAccess(
                        "127.0.0.1:" + TestBroker.freePort(),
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
        var limits = new EventLog.Limits(600_000, 1 << 20, SOON, Duration.ofHours(1), true);
        var topic = Topics.OBJECT_COMMANDS;
        Process broker = start(kafka, tls);
        try (Admin admin = Admin.create(kafka.with(Map.of()));
                EventLog log = new EventLog(kafka, "it", limits);
                KafkaLogEnds ends = new KafkaLogEnds(kafka)) {
            admin.createTopics(List.of(new NewTopic(topic.name(), 1, (short) 1))).all().get();
            await().atMost(SOON).ignoreExceptions().until(() -> ends.end(topic, 0).get() == 0);

            for (long count = 1; count <= 100; count++) {
                var command = new NoteTime(new CommandId(UUID.randomUUID()));
                assertThat(log.append(topic, 0, new byte[1], command)).succeedsWithin(SOON);
                assertThat(ends.end(topic, 0)).succeedsWithin(SOON).isEqualTo(count);
            }
        } finally {
            broker.destroyForcibly().waitFor();
        }
    }

    private Process start(KafkaAccess kafka, TlsFiles tls) throws IOException {
        Path data = Files.createDirectory(folder.resolve("data"));
        BrokerServer.format(new ConfigLoader().load().broker(), data);
        Path keys =
                Files.writeString(
                        folder.resolve("keys.pem"),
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
                                TestBroker.freePort(),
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
                        Files.writeString(folder.resolve("server.properties"), settings).toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("broker.log").toFile())
                .start();
    }
}
