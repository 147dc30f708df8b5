package io.cyxcloud.s3.policy.core;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Parses the JSON structure shared by all policy documents. Unknown elements are rejected, because
 * ignoring part of a statement would change its meaning.
 */
final class PolicyJson {
    private static final String WITH_VARIABLES = "2012-10-17";
    private static final Set<String> VERSIONS = Set.of(WITH_VARIABLES, "2008-10-17");
    private static final Set<String> POLICY = Set.of("Version", "Id", "Statement");

    /** Parses one statement. */
    interface StatementParser {
        /**
         * Returns the statement.
         *
         * @param templates parses a resource or condition value as the policy's version defines
         */
        Statement parse(JsonNode node, Function<String, Template> templates);
    }

    private PolicyJson() {}

    /** Parses a document, using the given function for each statement. */
    static List<Statement> statements(String document, StatementParser statement) {
        JsonNode root = read(document);
        requireObject(root, POLICY, "the policy");
        JsonNode version = root.get("Version");
        if (version != null && !VERSIONS.contains(text(version, "Version"))) {
            throw malformed("The policy must contain a valid version string");
        }
        optionalText(root, "Id");
        JsonNode statements = root.get("Statement");
        if (statements == null) {
            throw malformed("Missing required field Statement");
        }
        Function<String, Template> templates =
                version != null && version.asText().equals(WITH_VARIABLES)
                        ? Template::parse
                        : Template::plain;
        List<Statement> parsed = new ArrayList<>();
        for (JsonNode node : statements.isArray() ? statements : List.of(statements)) {
            var source =
                    new Statement.Source("a policy", parsed.size() + 1, node.path("Sid").asText());
            parsed.add(statement.parse(node, templates).at(source));
        }
        if (parsed.isEmpty()) {
            throw malformed("Could not parse the policy: Statement is empty!");
        }
        return parsed;
    }

    /** Returns the document without whitespace, which would count against size limits. */
    static String compact(String document) {
        return read(document).toString();
    }

    static JsonNode read(String document) {
        try {
            return Json.STRICT.readTree(document);
        } catch (JsonProcessingException e) {
            throw malformed("Policies must be valid JSON and the first byte must be '{'");
        }
    }

    static boolean effect(JsonNode statement) {
        JsonNode effect = statement.get("Effect");
        return switch (effect == null ? "" : effect.asText()) {
            case "Allow" -> true;
            case "Deny" -> false;
            default -> throw malformed("Invalid effect: " + effect);
        };
    }

    static boolean isInverted(JsonNode statement, String name) {
        boolean inverted = statement.has("Not" + name);
        if (inverted == statement.has(name)) {
            throw malformed("A statement needs either " + name + " or Not" + name);
        }
        return inverted;
    }

    static JsonNode plainOrInverted(JsonNode statement, String name) {
        JsonNode plain = statement.get(name);
        return plain == null ? statement.get("Not" + name) : plain;
    }

    static void requireObject(JsonNode node, @Nullable Set<String> known, String label) {
        if (!node.isObject() || node.isEmpty()) {
            throw malformed("Could not parse the policy: " + label + " is not an object");
        }
        for (Map.Entry<String, JsonNode> field : node.properties()) {
            if (known != null && !known.contains(field.getKey())) {
                throw malformed("Unknown field " + field.getKey());
            }
        }
    }

    static void optionalText(JsonNode node, String name) {
        JsonNode value = node.get(name);
        if (value != null && !value.isTextual()) {
            throw malformed(name + " is not a string");
        }
    }

    /** Parses a single value or a non-empty list. Numbers and booleans are returned as text. */
    static List<String> texts(JsonNode node, String label) {
        List<String> texts = new ArrayList<>();
        for (JsonNode item : node.isArray() ? node : List.of(node)) {
            texts.add(text(item, label));
        }
        if (texts.isEmpty()) {
            throw malformed(label + " is empty");
        }
        return texts;
    }

    private static String text(JsonNode node, String label) {
        if (!node.isTextual() && !node.isNumber() && !node.isBoolean()) {
            throw malformed(label + " is neither a string nor a list of strings");
        }
        return node.asText();
    }

    static S3Exception malformed(String reason) {
        return S3Error.MALFORMED_POLICY.failure(reason);
    }
}
