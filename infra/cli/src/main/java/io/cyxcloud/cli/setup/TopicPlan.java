package io.cyxcloud.cli.setup;

import io.cyxcloud.runtime.access.LogPermissions;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.RequiredTopic;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Renders the topics and ACLs that a cluster needs on an external Kafka. Immutable. */
final class TopicPlan {
    /** Stands for the role's name in the pattern of principals. */
    static final String ROLE = "{role}";

    /** The operations that one principal may perform on some resources. */
    private record Rule(
            String principal, ResourcePattern resource, List<AclOperation> operations) {}

    private final CyxConfig.Kafka config;
    private final List<RequiredTopic> topics;
    private final List<Rule> rules = new ArrayList<>();

    /**
     * Computes the plan without contacting the brokers.
     *
     * @param principals a Kafka principal, in which {@link #ROLE} stands for each role's name
     */
    TopicPlan(CyxConfig.Kafka config, String principals) {
        if (!principals.matches("[A-Za-z]+:.+")) {
            throw new OperatorException(
                    "--principal " + principals + ": expected TYPE:NAME, such as User:cyx-" + ROLE);
        }
        this.config = config;
        this.topics = RequiredTopic.all(config);
        for (PeerRole role : LogPermissions.CLIENT_ROLES) {
            String principal = principals.replace(ROLE, role.text());
            Map<ResourcePattern, List<AclOperation>> byResource = new LinkedHashMap<>();
            for (AclBinding acl : LogPermissions.acls(role, principal)) {
                byResource
                        .computeIfAbsent(acl.pattern(), _ -> new ArrayList<>())
                        .add(acl.entry().operation());
            }
            byResource.forEach((resource, all) -> rules.add(new Rule(principal, resource, all)));
        }
    }

    /** Returns two tables for a person to read. */
    String tables() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("TOPIC", "PARTITIONS", "REPLICAS", "BOUND", "SETTINGS"));
        for (RequiredTopic topic : topics) {
            rows.add(
                    List.of(
                            topic.name(),
                            String.valueOf(topic.partitionCount()),
                            String.valueOf(topic.replicaCount()),
                            topic.bound(),
                            String.join(",", settings(topic))));
        }
        List<List<String>> acls = new ArrayList<>();
        acls.add(List.of("PRINCIPAL", "RESOURCE", "PATTERN", "NAME", "OPERATIONS"));
        for (Rule rule : rules) {
            ResourcePattern resource = rule.resource();
            acls.add(
                    List.of(
                            rule.principal(),
                            text(resource.resourceType()),
                            text(resource.patternType()),
                            resource.name(),
                            rule.operations().stream()
                                    .map(TopicPlan::operation)
                                    .collect(Collectors.joining(","))));
        }
        return table(rows) + "\n" + table(acls);
    }

    /** Returns a shell script that calls Kafka's tools. Running it again changes nothing. */
    String script() {
        List<String> lines = new ArrayList<>();
        lines.add("#!/bin/sh");
        lines.add("# Arguments, such as --command-config admin.properties, go to every command.");
        lines.add("set -e");
        String connection = " --bootstrap-server " + quote(config.bootstrapServers()) + " \"$@\"";
        for (RequiredTopic topic : topics) {
            lines.add(
                    "kafka-topics.sh%s --create --if-not-exists --topic %s --partitions %s --replication-factor %s --config %s"
                            .formatted(
                                    connection,
                                    topic.name(),
                                    topic.partitionCount(),
                                    topic.replicaCount(),
                                    String.join(" --config ", settings(topic))));
        }
        rules.stream()
                .distinct()
                .forEach(rule ->
                        lines.add(
                                "kafka-acls.sh%s --add --allow-principal %s %s%s"
                                        .formatted(
                                                connection,
                                                quote(rule.principal()),
                                                resourceOptions(rule.resource()),
                                                rule.operations().stream()
                                                        .map(one ->
                                                                " --operation " + operation(one))
                                                        .collect(Collectors.joining()))));
        return String.join("\n", lines) + "\n";
    }

    private static String resourceOptions(ResourcePattern resource) {
        return resource.resourceType() == ResourceType.CLUSTER
                ? "--cluster"
                : "--%s %s --resource-pattern-type %s"
                        .formatted(
                                text(resource.resourceType()),
                                quote(resource.name()),
                                text(resource.patternType()));
    }

    private static List<String> settings(RequiredTopic topic) {
        return topic.settings().entrySet().stream()
                .map(e -> e.getKey() + "=" + e.getValue())
                .toList();
    }

    /** Returns the name that Kafka's tools use, such as {@code DescribeConfigs}. */
    private static String operation(AclOperation operation) {
        StringBuilder name = new StringBuilder();
        for (String word : operation.name().split("_", -1)) {
            name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return name.toString();
    }

    private static String text(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static String quote(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }

    private static String table(List<List<String>> rows) {
        int[] widths = new int[rows.getFirst().size()];
        for (List<String> row : rows) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        StringBuilder out = new StringBuilder();
        for (List<String> row : rows) {
            for (int i = 0; i < widths.length - 1; i++) {
                out.append(row.get(i)).repeat(' ', widths[i] - row.get(i).length() + 2);
            }
            out.append(row.getLast()).append('\n');
        }
        return out.toString();
    }
}
