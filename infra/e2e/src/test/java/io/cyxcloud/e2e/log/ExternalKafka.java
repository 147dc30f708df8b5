package io.cyxcloud.e2e.log;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.e2e.support.Shell;
import io.cyxcloud.testkit.cluster.TestCluster;
import io.cyxcloud.testkit.cluster.TestPorts;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * A released Kafka broker from Maven Central, with passwords and Kafka's own authorizer. The user
 * {@code admin} may do everything, and the user {@code tenant} only what ACLs allow.
 */
@SuppressWarnings("InlineFormatString") // Whole files read better as constants.
final class ExternalKafka implements AutoCloseable {
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();
    private static final String QUICK = "-XX:TieredStopAtLevel=1";

    private static final String POM =
            """
            <project>
              <modelVersion>4.0.0</modelVersion>
              <groupId>test</groupId><artifactId>kafka</artifactId><version>1</version>
              <dependencies>
                <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>%1$s</version></dependency>
                <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><version>%1$s</version></dependency>
                <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>1.7.36</version></dependency>
              </dependencies>
            </project>
            """;

    /** Apart from the listeners and one replica, these are the documented settings. */
    private static final String SETTINGS =
            """
            process.roles=broker,controller
            node.id=1
            controller.quorum.voters=1@127.0.0.1:%1$d
            controller.listener.names=CONTROLLER
            listeners=CLIENT://127.0.0.1:%2$d,CONTROLLER://127.0.0.1:%1$d
            listener.security.protocol.map=CLIENT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
            inter.broker.listener.name=CLIENT
            sasl.enabled.mechanisms=PLAIN
            sasl.mechanism.inter.broker.protocol=PLAIN
            listener.name.client.plain.sasl.jaas.config=%3$s user_admin=secret user_tenant=secret;
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:admin;User:ANONYMOUS
            log.dirs=%4$s
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=4
            transaction.state.log.replication.factor=1
            transaction.state.log.num.partitions=4
            transaction.state.log.min.isr=1
            log.flush.interval.messages=1
            transaction.abort.timed.out.transaction.cleanup.interval.ms=1000
            """;

    private final Path directory;
    private final int port = TestPorts.next();
    private final String classPath;
    private final Process broker;

    ExternalKafka(Path directory, String version) throws IOException {
        this.directory = Files.createDirectories(directory);
        Path pom = Files.writeString(directory.resolve("pom.xml"), POM.formatted(version));
        Path jars = directory.resolve("class-path");
        Shell.run(
                "mvn",
                "-B",
                "-q",
                "-f",
                pom.toString(),
                "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath",
                "-Dmdep.outputFile=" + jars);
        this.classPath = Files.readString(jars);
        String settings =
                Files.writeString(
                                directory.resolve("server.properties"),
                                SETTINGS.formatted(
                                        TestPorts.next(),
                                        port,
                                        login("admin"),
                                        directory.resolve("data")))
                        .toString();
        Shell.run(
                JAVA,
                QUICK,
                "-cp",
                classPath,
                "kafka.tools.StorageTool",
                "format",
                "--cluster-id=" + Uuid.randomUuid(),
                "--config",
                settings);
        this.broker =
                new ProcessBuilder(
                                JAVA, QUICK, "-Xmx600m", "-cp", classPath, "kafka.Kafka", settings)
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("broker.log").toFile())
                        .start();
    }

    /** Returns the CyxCloud settings with which a user connects, as KEY=VALUE pairs. */
    String[] settings(String user) {
        return new String[] {
            "metadata.sessionTimeout=6s",
            "kafka.bootstrapServers=127.0.0.1:" + port,
            "kafka.replicationFactor=1",
            "kafka.waitMax=2m",
            "kafka.properties=" + String.join(",", properties(user))
        };
    }

    /** Runs a script of kafka-topics.sh and kafka-acls.sh commands with this version's tools. */
    void runAsAdmin(String script) throws IOException {
        await().atMost(TestServer.WAIT_MAX).until(() -> TestCluster.isListening(port));
        // A JVM for each command would take minutes, so the shell only records the arguments.
        Path calls = directory.resolve("calls");
        for (String tool : List.of("kafka-topics.sh", "kafka-acls.sh")) {
            Path file =
                    Files.writeString(
                            directory.resolve(tool),
                            "#!/bin/sh\n{ printf '%%s\\t' \"$0\" \"$@\"; echo; } >> %s\n"
                                    .formatted(calls));
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
        }
        Path login = Files.write(directory.resolve("admin.properties"), properties("admin"));
        Path file = Files.writeString(directory.resolve("setup.sh"), script);
        Shell.run(
                "env",
                "PATH=" + directory,
                "/bin/sh",
                file.toString(),
                "--command-config",
                login.toString());
        Path tools = directory.resolve("KafkaTools.java");
        try (InputStream source =
                requireNonNull(getClass().getResourceAsStream("KafkaTools.java.txt"))) {
            Files.copy(source, tools);
        }
        Shell.run(
                JAVA,
                QUICK,
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                "-cp",
                classPath,
                tools.toString(),
                calls.toString());
    }

    @Override
    public void close() {
        broker.destroyForcibly().onExit().join();
    }

    private static List<String> properties(String user) {
        return List.of(
                "security.protocol=SASL_PLAINTEXT",
                "sasl.mechanism=PLAIN",
                "sasl.jaas.config=" + login(user) + ";");
    }

    private static String login(String user) {
        return "org.apache.kafka.common.security.plain.PlainLoginModule required username=%s password=secret"
                .formatted(user);
    }
}
