package io.cyxcloud.e2e.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Kafka Connect example in a separate worker process, with CyxCloud as a plugin. */
@ExtendWith(SharedCluster.class)
class ConnectIT {
    private static final Path EXAMPLES = Path.of("../dist/deploy", "analytics");
    private static final Path PROJECT = Path.of("../..").toAbsolutePath().normalize();
    private static final String ANALYST_FILE = "/etc/kafka/analyst.properties";
    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(2);

    @TempDir private Path directory;

    private final Path data;

    ConnectIT(TestCluster cluster) {

        this.data = cluster.directory();
    }

    @Test
    void writesPlacementsAsJson(TestBucketClient objects) throws IOException {
        objects.put("placed", 100_000);
        Path written = directory.resolve("placements.json");
        String credentials =
                Commands.output(
                        "pki",
                        "analyst",
                        "connect",
                        "--format=java",
                        "--data=" + data,
                        "--to=" + directory);
        Path analyst = Files.writeString(directory.resolve("analyst.properties"), credentials);
        Properties issued = new Properties();
        issued.load(new StringReader(credentials));
        Process worker =
                start(
                        analyst,
                        example(
                                "connect-worker.properties",
                                Map.of(
                                        "bootstrap.servers",
                                        issued.getProperty("bootstrap.servers"),
                                        "plugin.path",
                                        plugins().toString(),
                                        "offset.storage.file.filename",
                                        directory.resolve("offsets").toString(),
                                        "listeners",
                                        "http://127.0.0.1:0")),
                        example("placements.properties", Map.of("file", written.toString())));
        try {
            Awaitility.await()
                    .atMost(WRITE_TIMEOUT)
                    .until(() -> !worker.isAlive() || hasStandardPlacement(written));
        } finally {
            worker.destroyForcibly().onExit().join();
        }
        assertThat(written).as(() -> "connector output in " + directory).exists();
        assertThat(records(written))
                .allSatisfy(placed ->
                        assertThat(placed.required("type").asText()).isEqualTo("ChunkPlaced"))
                .anySatisfy(placed -> assertThat(placed.required("disks")).hasSize(14));
    }

    /** JUnit logs a warning for each symbolic link that it has to delete. */
    @AfterEach
    void deleteLinks() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path link : files.filter(Files::isSymbolicLink).toList()) {
                Files.delete(link);
            }
        }
    }

    /** Other tests may have written objects of other storage classes. */
    private static boolean hasStandardPlacement(Path file) throws IOException {
        return Files.exists(file)
                && records(file).stream().anyMatch(placed -> placed.path("disks").size() == 14);
    }

    /** Parses the complete lines of the connector's output. */
    private static List<JsonNode> records(Path file) throws IOException {
        String text = Files.readString(file);
        List<JsonNode> records = new ArrayList<>();
        for (String line : text.substring(0, text.lastIndexOf('\n') + 1).lines().toList()) {
            records.add(Json.MAPPER.readTree(line));
        }
        return records;
    }

    /** Copies an example configuration, overriding the machine-specific properties. */
    private Path example(String name, Map<String, String> changes) throws IOException {
        Properties properties = new Properties();
        try (var reader = Files.newBufferedReader(EXAMPLES.resolve(name))) {
            properties.load(reader);
        }
        assertThat(properties).containsKeys(changes.keySet().toArray());
        properties.putAll(changes);
        Path file = directory.resolve(name);
        try (var writer = Files.newBufferedWriter(file)) {
            properties.store(writer, null);
        }
        return file;
    }

    /** Returns the plugin path: the parent of the directory with the jars. */
    private Path plugins() throws IOException {
        Path plugins = directory.resolve("plugins");
        Path jars = Files.createDirectories(plugins.resolve("cyxcloud"));
        for (Path jar : classPath().filter(Files::isRegularFile).toList()) {
            Files.createSymbolicLink(jars.resolve(jar.getFileName()), jar);
        }
        return plugins;
    }

    /** Starts the worker without any CyxCloud classes on its class path. */
    private Process start(Path analyst, Path worker, Path sink) throws IOException {
        Files.writeString(
                worker, Files.readString(worker).replace(ANALYST_FILE, analyst.toString()));
        List<String> libraries =
                classPath().filter(path -> !path.startsWith(PROJECT)).map(Path::toString).toList();
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dlogback.configurationFile="
                                + Path.of("src/test/resources/logback-test.xml").toAbsolutePath(),
                        "-cp",
                        String.join(File.pathSeparator, libraries),
                        "org.apache.kafka.connect.cli.ConnectStandalone",
                        worker.toString(),
                        sink.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("worker.log").toFile())
                .start();
    }

    private static Stream<Path> classPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> Path.of(entry).toAbsolutePath());
    }
}
