package io.cyxcloud.cli.log;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.json.Json;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.stream.Stream;

/** Formats events and requests as single lines that are safe to print to a terminal. */
final class EventText {
    private static final String EVENT = "%-24s  %-16s  %-20s  %-16s  %s";
    private static final String REQUEST = "%-24s  %-6s  %9s  %10s  %-15s  %-12s  %-20s  %s";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    static final String EVENT_HEADER = row(EVENT, "TIME", "USER", "ACTION", "BUCKET", "KEY");
    static final String REQUEST_HEADER =
            row(
                    REQUEST,
                    "TIME",
                    "STATUS",
                    "MS",
                    "BYTES",
                    "CLIENT",
                    "USER",
                    "OPERATION",
                    "BUCKET/KEY");

    private EventText() {}

    /** An event that names neither a user nor a bucket is followed by its fields. */
    static String event(JsonNode event) {
        JsonNode summary = event.path("summary");
        String user = summary.path("user").asText();
        String bucket = summary.path("bucket").asText();
        return row(
                        EVENT,
                        TIME.format(Instant.parse(event.path("timestamp").asText())),
                        user,
                        summary.path("action").asText(event.path("type").asText()),
                        bucket,
                        summary.path("key").asText())
                + (user.isEmpty() && bucket.isEmpty()
                        ? "  " + Terminal.escapeControls(event.path("value").toString())
                        : note(summary.path("detail").asText()));
    }

    static String request(JsonNode request) {
        String operation = request.path("operation").asText();
        String method = request.path("method").asText();
        String key = request.path("key").asText();
        return row(
                        REQUEST,
                        TIME.format(Instant.ofEpochMilli(request.path("atMs").asLong())),
                        request.path("status").asText(),
                        String.format(
                                Locale.ROOT, "%.1f", request.path("durationUs").asDouble() / 1_000),
                        Long.toString(
                                request.path("bytesIn").asLong()
                                        + request.path("bytesOut").asLong()),
                        request.path("sourceAddress").asText(),
                        request.path("user").asText(),
                        method + " " + operation,
                        request.path("bucket").asText() + (key.isEmpty() ? "" : "/" + key))
                + note(request.path("errorCode").asText())
                + note(request.path("responseIncomplete").asBoolean() ? "(incomplete)" : "")
                + note(request.path("denial").asText());
    }

    static JsonNode parse(String line) {
        try {
            return Json.MAPPER.readTree(line);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String note(String text) {
        return text.isEmpty() ? "" : "  " + Terminal.escape(text);
    }

    private static String row(String format, String... cells) {
        return format.formatted(
                Stream.of(cells)
                        .map(cell -> cell.isEmpty() ? "-" : Terminal.escape(cell))
                        .toArray());
    }
}
