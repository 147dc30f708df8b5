package io.cyxcloud.s3.policy.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Derives a fork's policy from that of its source. It denies the same requests under the new name,
 * and allows nothing. Pure.
 */
public final class InheritedDenials {
    private InheritedDenials() {}

    /**
     * Returns the fork's policy, or empty if the source's has no Deny.
     *
     * @param document a valid policy of the source
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedPolicy if it cannot be renamed
     */
    public static Optional<String> of(String document, String source, String fork) {
        ObjectNode policy = (ObjectNode) PolicyJson.read(document);
        JsonNode all = policy.get("Statement");
        ArrayNode denials = policy.putArray("Statement");
        for (JsonNode statement : all.isArray() ? all : List.of(all)) {
            if (!PolicyJson.effect(statement)) {
                denials.add(renamed((ObjectNode) statement, source, fork));
            }
        }
        return denials.isEmpty() ? Optional.empty() : Optional.of(policy.toString());
    }

    private static ObjectNode renamed(ObjectNode statement, String source, String fork) {
        boolean inverted = PolicyJson.isInverted(statement, "Resource");
        Set<String> suffixes = new LinkedHashSet<>();
        for (String resource :
                PolicyJson.texts(PolicyJson.plainOrInverted(statement, "Resource"), "Resource")) {
            // Each star of a run would add an equivalent suffix.
            suffixes.addAll(suffixes(resource.replaceAll("\\*+", "*"), PolicyRequest.arn(source)));
        }
        if (inverted && suffixes.isEmpty()) { // It excepts only other buckets.
            statement.remove("NotResource");
            statement.putArray("Resource").add(PolicyRequest.arn(fork) + "*");
            return statement;
        }
        ArrayNode resources = statement.putArray(inverted ? "NotResource" : "Resource");
        suffixes.forEach(suffix -> resources.add(PolicyRequest.arn(fork) + suffix));
        return statement;
    }

    /** Returns what can remain of a pattern once it has matched a bucket's ARN. */
    private static Set<String> suffixes(String pattern, String arn) {
        int slash = pattern.indexOf('/');
        String head = slash < 0 ? pattern : pattern.substring(0, slash);
        if (head.contains("${")) {
            throw PolicyJson.malformed("A Deny has a variable in its bucket name: " + pattern);
        }
        Set<String> suffixes = new LinkedHashSet<>();
        for (int end = 1; end <= head.length(); end++) {
            if (new Glob(head.substring(0, end)).matches(arn)) {
                // A star that ends the name can also go on into the key.
                String rest = pattern.substring(head.charAt(end - 1) == '*' ? end - 1 : end);
                if (rest.isEmpty() || "/*?".indexOf(rest.charAt(0)) >= 0) {
                    suffixes.add(rest);
                }
            }
        }
        return suffixes;
    }
}
