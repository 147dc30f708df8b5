package io.cyxcloud.runtime.metrics;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The metric names, labels and label values that a process exports. */
public final class Exposition {
    private static final Pattern SAMPLE = Pattern.compile("(\\w+)(?:\\{(.*)\\})? \\S+");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"((?:[^\"\\\\]|\\\\.)*)\"");

    private final Map<String, Map<String, Set<String>>> labels = new HashMap<>();

    /** Parses the Prometheus text format. */
    public static Exposition parse(String text) {
        Exposition exposition = new Exposition();
        text.lines().filter(line -> !line.startsWith("#")).forEach(exposition::add);
        return exposition;
    }

    private void add(String line) {
        Matcher sample = SAMPLE.matcher(line);
        if (!sample.matches()) {
            throw new IllegalArgumentException(line);
        }
        Map<String, Set<String>> of = labels.computeIfAbsent(sample.group(1), _ -> new HashMap<>());
        Matcher label = LABEL.matcher(sample.group(2) == null ? "" : sample.group(2));
        while (label.find()) {
            of.computeIfAbsent(label.group(1), _ -> new HashSet<>()).add(label.group(2));
        }
    }

    boolean has(String metric) {
        return labels.containsKey(metric);
    }

    Set<String> labels(String metric) {
        return labels.getOrDefault(metric, Map.of()).keySet();
    }

    Set<String> values(String metric, String label) {
        return labels.getOrDefault(metric, Map.of()).getOrDefault(label, Set.of());
    }
}
