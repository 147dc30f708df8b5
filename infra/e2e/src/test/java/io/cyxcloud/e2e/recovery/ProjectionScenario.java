package io.cyxcloud.e2e.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.MachineCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import picocli.CommandLine;

/** Queries the PostgreSQL projection of a running cluster. */
final class ProjectionScenario {
    private static final Path EXAMPLES = Path.of("../dist/deploy", "analytics");
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(30);

    private final Path data;
    private final MachineCluster cluster;

    ProjectionScenario(MachineCluster cluster) {
        this.data = cluster.directory();
        this.cluster = cluster;
    }

    /** Waits until the tables list exactly these keys and sizes for a bucket. */
    void awaitObjects(String bucket, Map<String, Integer> sizes) {
        List<String> expected = new ArrayList<>();
        sizes.forEach((key, size) -> expected.add(key + " " + size));
        Awaitility.await("the tables have caught up with the log")
                .atMost(CATCH_UP_TIMEOUT)
                .ignoreExceptionsInstanceOf(SQLException.class) // The tables may not exist yet.
                .untilAsserted(() ->
                        assertThat(
                                        query(
                                                "select key || ' ' || size_bytes"
                                                        + " from current_objects join buckets"
                                                        + " using (bucket_id) where name = '"
                                                        + bucket
                                                        + "'"))
                                .containsExactlyInAnyOrderElementsOf(expected));
    }

    /** Runs every example query. Those about data that every cluster has must return rows. */
    void runExampleQueries() {
        // The other topics may be behind the object events.
        Awaitility.await("the example queries")
                .atMost(CATCH_UP_TIMEOUT)
                .untilAsserted(this::assertExampleQueriesReturnRows);
    }

    private void assertExampleQueriesReturnRows() throws IOException, SQLException {
        List<String> empty = new ArrayList<>();
        for (String text : Files.readString(EXAMPLES.resolve("queries.sql")).split(";\n", -1)) {
            if (!text.isBlank() && query(text).isEmpty()) {
                empty.add(text.strip().lines().findFirst().orElseThrow());
            }
        }
        assertThat(empty)
                .allMatch(title ->
                        title.matches(".*(Repairs|Shard losses|Incomplete|whose loss|closed).*"));
    }

    /** Runs the example consumer as its header comment describes. */
    void runExampleConsumer() throws Exception {
        String credentials =
                Commands.output(
                        "pki",
                        "analyst",
                        "example",
                        "--format=java",
                        cluster.option(),
                        "--to=" + data);
        Path analyst = Files.writeString(data.resolve("analyst.properties"), credentials);
        Process consumer =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-cp",
                                System.getProperty("java.class.path"),
                                EXAMPLES.resolve("Placements.java").toString(),
                                analyst.toString())
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        String printed =
                new String(consumer.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(consumer.waitFor()).isZero();
        assertThat(printed.lines().toList())
                .hasSameSizeAs(cluster.diskNames())
                .allMatch(line -> line.matches("m1-d\\d [1-9][0-9]*"));
    }

    /** Resets the tables while the projection is running. It must refill them. */
    void resetTables() {
        assertThat(command("--reset", "--data", data.toString())).contains("the tables are empty");
    }

    /**
     * Puts the tables ahead of the heartbeats, as a crash can, and waits until they follow again.
     */
    void loseHeartbeats() throws SQLException {
        String where = " where topic = 'cyx.heartbeats'";
        assertThat(
                        query(
                                "update projection_positions set next_offset = 1e9"
                                        + where
                                        + " returning 1"))
                .hasSize(1);
        Awaitility.await("the projection continues")
                .atMost(CATCH_UP_TIMEOUT)
                .until(
                        () -> query("select next_offset < 1e9 from projection_positions" + where),
                        List.of("t")::equals);
    }

    void awaitNoLag() {
        Awaitility.await("no lag")
                .atMost(CATCH_UP_TIMEOUT)
                .until(() ->
                        command("--data", data.toString())
                                .lines()
                                .filter(line -> !line.startsWith("cyx.heartbeats"))
                                .allMatch(line -> line.endsWith(" 0")));
        Awaitility.await("the lag metric is zero")
                .atMost(CATCH_UP_TIMEOUT)
                .until(() -> metrics().contains("\ncyxcloud_projection_lag_records 0.0\n"));
    }

    /** Makes the projection fail for good, and waits until the running server reports that. */
    void breakTables() throws SQLException {
        try (Connection database = DriverManager.getConnection(url());
                Statement statement = database.createStatement()) {
            statement.execute("drop table projection_positions");
        }
        Awaitility.await("the status")
                .atMost(CATCH_UP_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(Commands.output(1, "status", cluster.option()))
                                .contains("projection: ", "until that server restarts"));
    }

    private String metrics() throws IOException {
        URI address = URI.create("http://" + cluster.metricsAddress() + "/metrics");
        try (InputStream in = address.toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String command(String... arguments) {
        List<String> all = new ArrayList<>(List.of("projection"));
        all.addAll(List.of(arguments));
        StringWriter output = new StringWriter();
        CommandLine line = CyxCloud.commandLineFor("projection");
        line.setOut(new PrintWriter(output, true));
        line.setErr(new PrintWriter(output, true));
        assertThat(line.execute(all.toArray(String[]::new))).as(output.toString()).isZero();
        return output.toString();
    }

    private String url() {
        return cluster.configuration(PeerRole.OPERATOR).load().projection().jdbcUrl();
    }

    /** Runs a query and returns its first column. */
    private List<String> query(String sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Connection database = DriverManager.getConnection(url());
                Statement statement = database.createStatement();
                ResultSet found = statement.executeQuery(sql)) {
            while (found.next()) {
                rows.add(found.getString(1));
            }
        }
        return rows;
    }
}
