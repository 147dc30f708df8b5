package io.cyxcloud.s3.protocol.core;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.stream.Collectors.joining;

import io.cyxcloud.s3.operations.core.ApiOperation;
import io.cyxcloud.s3.operations.core.Member;
import io.cyxcloud.s3.operations.core.Route;
import io.cyxcloud.s3.operations.core.S3Api;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Generates the tables of docs/S3-COMPATIBILITY.md from {@link S3Api}, and fails if they differ.
 */
class CompatibilityDocumentTest {
    private static final Path DOCUMENT = Path.of("../docs/S3-COMPATIBILITY.md");
    private static final String BEGIN = "<!-- BEGIN generated tables -->\n";
    private static final String END = "<!-- END generated tables -->\n";

    /** Longer lists of operations are replaced by their count. */
    private static final int OPERATIONS_NAMED_MAX = 6;

    private record Treatment(String treatment, String reason, List<String> operations) {}

    @Test
    void tablesAreCurrent() throws IOException {
        String stored = Files.readString(DOCUMENT);
        String current =
                stored.substring(0, stored.indexOf(BEGIN) + BEGIN.length())
                        + operations()
                        + members()
                        + stored.substring(stored.indexOf(END));
        if (Boolean.getBoolean("docs.accept")) {
            Files.writeString(DOCUMENT, current);
        }
        assertThat(Files.readString(DOCUMENT))
                .withFailMessage("%s is stale. Run this test with -Ddocs.accept=true.", DOCUMENT)
                .isEqualTo(current);
    }

    private static String operations() {
        StringBuilder table = new StringBuilder("## Operations\n\n");
        table.append(row("operation", "request", "supported", "remarks"));
        table.append(row("---", "---", "---", "---"));
        for (ApiOperation api : S3Api.OPERATIONS) {
            table.append(row(api.name(), request(api.route()), support(api), api.remarks()));
        }
        return table.toString();
    }

    private static String request(Route route) {
        String query =
                route.selectors().stream()
                        .map(s -> s.value().isEmpty() ? s.name() : s.name() + "=" + s.value())
                        .collect(joining("&"));
        return "`%s %s%s`%s"
                .formatted(
                        route.method(),
                        route.path(),
                        query.isEmpty() ? "" : "?" + query,
                        route.header() == null ? "" : " with `" + route.header() + "`");
    }

    private static String support(ApiOperation api) {
        return switch (api.handler()) {
            case null -> "no";
            case GET_BUCKET_SETTING, PUT_BUCKET_SETTING -> "off";
            default -> "yes";
        };
    }

    /** Members with the same treatment in the same operations share a row. */
    private static String members() {
        Map<String, Map<Member, List<String>>> byName = new TreeMap<>();
        for (ApiOperation api : S3Api.OPERATIONS) {
            api.members()
                    .all()
                    .forEach((name, member) -> {
                        if (member.support() != Member.Support.IMPLEMENTED) {
                            byName.computeIfAbsent(name, _ -> new LinkedHashMap<>())
                                    .computeIfAbsent(member, _ -> new ArrayList<>())
                                    .add(api.name());
                        }
                    });
        }
        Map<Treatment, List<String>> rows = new LinkedHashMap<>();
        byName.forEach((name, uses) ->
                uses.forEach((member, operations) ->
                        rows.computeIfAbsent(
                                        new Treatment(
                                                treatment(member), member.reason(), operations),
                                        _ -> new ArrayList<>())
                                .add("`" + (name.endsWith("-") ? name + "*" : name) + "`")));
        StringBuilder table =
                new StringBuilder("\n## Request members that are not implemented\n\n");
        table.append(row("members", "operations", "treatment", "note"));
        table.append(row("---", "---", "---", "---"));
        rows.forEach((key, names) -> {
            int count = key.operations().size();
            String operations =
                    count > OPERATIONS_NAMED_MAX
                            ? count + " operations"
                            : String.join(", ", key.operations());
            table.append(row(String.join(", ", names), operations, key.treatment(), key.reason()));
        });
        return table.toString();
    }

    private static String treatment(Member member) {
        if (member.support() != Member.Support.IGNORED) {
            return "rejected";
        }
        return member.values().isEmpty()
                ? "ignored"
                : member.values().stream()
                        .map(value -> value.isEmpty() ? "empty" : "`" + value + "`")
                        .collect(joining(" or ", "rejected unless ", ""));
    }

    private static String row(String... cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
