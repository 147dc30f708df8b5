package io.cyxcloud.cli.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class SchemasCommandTest {
    private static String run(String... arguments) throws IOException {
        var command = new SchemasCommand();
        var out = new StringWriter();
        var _ = new CommandLine(command).setOut(new PrintWriter(out)).parseArgs(arguments);
        assertThat(command.call()).isZero();
        return out.toString();
    }

    @Test
    void listsTheRecordsOfATopicAndPrintsOneByNameOrId() throws IOException {
        assertThat(run()).contains("ObjectCommitted", "ChunkPlaced").doesNotContain("ObjectRow");
        assertThat(run("--all")).contains("ObjectRow");
        JsonNode row = Json.MAPPER.readTree(run("--topic=notifications", "--json"));
        assertThat(row.path("name").asText()).isEqualTo("ObjectNotification");
        assertThat(run(row.path("id").asText()))
                .isEqualTo(run("ObjectNotification"))
                .contains("sourceAddress");
    }

    @Test
    void rejectsUnknownNames() {
        assertThatThrownBy(() -> run("Nothing")).hasMessageContaining("schemas --all");
        assertThatThrownBy(() -> run("--topic=nothing")).hasMessageContaining("cyx.object-events");
    }
}
