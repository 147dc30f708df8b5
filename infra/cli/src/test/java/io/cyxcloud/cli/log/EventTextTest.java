package io.cyxcloud.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.json.Json;
import org.junit.jupiter.api.Test;

class EventTextTest {
    private static final String KEY = "a\033[2J\n" + (char) 0x9b + (char) 0x202e;
    private static final String ESCAPED = "a\\u001b[2J\\u000a\\u009b\\u202e";

    @Test
    void aRequestCannotControlTheTerminal() {
        ObjectNode request =
                Json.MAPPER
                        .createObjectNode()
                        .put("bucket", "b")
                        .put("key", KEY)
                        .put("denial", KEY);
        assertThat(EventText.request(request)).endsWith("b/" + ESCAPED + "  " + ESCAPED);
        String json = Terminal.escapeControls(request.toString());
        assertThat(json).matches("[ -~]+");
        assertThat(EventText.parse(json)).isEqualTo(request);
    }

    @Test
    void anEventShowsNamesOrElseItsFields() {
        ObjectNode event = Json.MAPPER.createObjectNode().put("timestamp", "2026-01-01T00:00:00Z");
        event.putObject("value").put("chunk", 7);
        assertThat(EventText.event(event)).endsWith("{\"chunk\":7}");
        event.putObject("summary")
                .put("user", "alice")
                .put("action", "ObjectDeleted")
                .put("bucket", "b")
                .put("key", KEY);
        assertThat(EventText.event(event))
                .isEqualToNormalizingWhitespace(
                        "2026-01-01T00:00:00.000Z alice ObjectDeleted b " + ESCAPED);
    }
}
