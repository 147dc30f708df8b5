package io.cyxcloud.runtime.metrics;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.runtime.config.Yaml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A query used by a dashboard or alert in {@code deploy/}.
 *
 * @param origin the panel or alert name
 * @param expression the PromQL expression
 * @param templates the legend or annotation templates that refer to its labels
 */
public record DeployedQuery(String origin, String expression, String templates) {
    public static final Path DIRECTORY = Path.of("../dist/deploy");

    /** Labels that Prometheus adds. */
    private static final Set<String> PROMETHEUS_LABELS = Set.of("instance", "job", "role");

    private static final Pattern SELECTOR =
            Pattern.compile("\\b((?:cyxcloud|jvm|process)_\\w+)(?:\\{([^}]*)\\})?");
    private static final Pattern MATCHER = Pattern.compile("(\\w+)\\s*[!=]~?\\s*\"([^\"]*)\"");
    private static final Pattern GROUPING = Pattern.compile("\\bby\\s*\\(([^)]*)\\)");
    private static final Pattern TEMPLATE_LABEL =
            Pattern.compile("\\{\\{\\s*(?:\\$labels\\.)?(\\w+)\\s*\\}\\}");

    /** Loads the queries of all dashboards and alerts. */
    public static List<DeployedQuery> all() throws IOException {
        List<DeployedQuery> queries = new ArrayList<>();
        try (Stream<Path> boards = Files.list(DIRECTORY.resolve("grafana"))) {
            for (Path board : boards.toList()) {
                for (JsonNode panel : Json.MAPPER.readTree(board.toFile()).get("panels")) {
                    for (JsonNode target : panel.path("targets")) {
                        queries.add(
                                new DeployedQuery(
                                        board.getFileName() + ", " + panel.get("title").asText(),
                                        target.get("expr").asText(),
                                        target.get("legendFormat").asText()));
                    }
                }
            }
        }
        JsonNode alerts = Yaml.MAPPER.readTree(DIRECTORY.resolve("prometheus/alerts.yml").toFile());
        for (JsonNode group : alerts.get("groups")) {
            for (JsonNode rule : group.get("rules")) {
                queries.add(
                        new DeployedQuery(
                                rule.get("alert").asText(),
                                rule.get("expr").asText(),
                                rule.get("annotations").toString()));
            }
        }
        return queries;
    }

    /** Returns the metrics and labels that the query uses but the exposition lacks. */
    public List<String> unknownNames(Exposition exposition) {
        List<String> unknown = new ArrayList<>();
        Set<String> known = new HashSet<>(PROMETHEUS_LABELS);
        Matcher selector = SELECTOR.matcher(expression);
        while (selector.find()) {
            String metric = selector.group(1);
            if (!exposition.has(metric)) {
                unknown.add(origin + ": there is no " + metric);
            }
            known.addAll(exposition.labels(metric));
            Matcher matcher = MATCHER.matcher(selector.group(2) == null ? "" : selector.group(2));
            while (matcher.find()) {
                if (!exposition.labels(metric).contains(matcher.group(1))) {
                    unknown.add(origin + ": " + metric + " has no " + matcher.group(1));
                }
            }
        }
        Matcher grouping = GROUPING.matcher(expression);
        while (grouping.find()) {
            for (String label : grouping.group(1).split(",", -1)) {
                if (!known.contains(label.strip())) {
                    unknown.add(origin + ": nothing has the label " + label.strip());
                }
            }
        }
        Matcher shown = TEMPLATE_LABEL.matcher(templates);
        while (shown.find()) {
            if (!known.contains(shown.group(1))) {
                unknown.add(origin + ": the text shows " + shown.group(1));
            }
        }
        return unknown;
    }

    /** Returns the label values that the query selects but no series has. */
    public List<String> unknownValues(Exposition exposition) {
        List<String> unknown = new ArrayList<>();
        Matcher selector = SELECTOR.matcher(expression);
        while (selector.find()) {
            Matcher matcher = MATCHER.matcher(selector.group(2) == null ? "" : selector.group(2));
            while (matcher.find()) {
                for (String value : matcher.group(2).split("\\|", -1)) {
                    if (!exposition.values(selector.group(1), matcher.group(1)).contains(value)) {
                        unknown.add(origin + ": no " + matcher.group(1) + " is " + value);
                    }
                }
            }
        }
        return unknown;
    }
}
