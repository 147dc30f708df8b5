package io.cyxcloud.e2e.disks;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import picocli.CommandLine;

/** Runs {@code cyxcloud status} against a test cluster. */
final class StatusCommandRunner {
    private static final List<String> STATES = List.of("healthy", "degraded", "unavailable");

    private final TestCluster cluster;

    StatusCommandRunner(TestCluster cluster) {
        this.cluster = cluster;
    }

    /** Returns the JSON status, and asserts that the exit code matches its state. */
    JsonNode fetch() throws JsonProcessingException {
        StringWriter out = new StringWriter();
        CommandLine line = CyxCloud.commandLineFor("status");
        line.setOut(new PrintWriter(out));
        int exit = line.execute("status", "--json", cluster.option());
        JsonNode status = Json.MAPPER.readTree(out.toString());
        assertThat(exit).as(out.toString()).isEqualTo(STATES.indexOf(status.get("state").asText()));
        return status;
    }
}
