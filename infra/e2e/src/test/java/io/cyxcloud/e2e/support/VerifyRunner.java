package io.cyxcloud.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.testkit.cluster.TestCluster;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import picocli.CommandLine;

/** Runs {@code cyxcloud verify} against a test cluster. */
public final class VerifyRunner {
    private static final int EXIT_DIFFERENCES = 3;

    private final TestCluster cluster;

    public VerifyRunner(TestCluster cluster) {
        this.cluster = cluster;
    }

    /** Waits until the audit finds nothing. */
    public void awaitClean(String... options) {
        Awaitility.await("a clean audit")
                .atMost(TestServer.WAIT_MAX)
                .until(() -> differences(options), List::isEmpty);
    }

    /** Runs the audit and returns one line per finding: kind, chunk, shard and disk. */
    public List<String> differences(String... options) throws JsonProcessingException {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine line = CyxCloud.commandLineFor("verify");
        line.setOut(new PrintWriter(out));
        line.setErr(new PrintWriter(err));
        List<String> arguments = new ArrayList<>(List.of("verify", "--json", cluster.option()));
        arguments.addAll(List.of(options));
        int exit = line.execute(arguments.toArray(String[]::new));

        List<String> lines = out.toString().lines().toList();
        assertThat(lines).as(err.toString()).isNotEmpty();
        List<String> found = new ArrayList<>();
        for (String one : lines.subList(0, lines.size() - 1)) {
            found.add(difference(Json.MAPPER.readTree(one)));
        }
        assertThat(exit).as(err + "\n" + out).isEqualTo(found.isEmpty() ? 0 : EXIT_DIFFERENCES);
        return found;
    }

    private static String difference(JsonNode line) {
        String chunk =
                line.has("stream")
                        ? " " + line.get("stream").asText() + "/" + line.get("chunk").asInt()
                        : "";
        String shard = line.has("shard") ? "/" + line.get("shard").asInt() : "";
        String disk = line.has("disk") ? " on " + line.get("disk").asText() : "";
        return line.get("kind").asText() + chunk + shard + disk;
    }
}
