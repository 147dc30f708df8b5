package io.cyxcloud.jobs.migration.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A policy of MinIO 2025-01-20, translated for our evaluator, which follows AWS. Pure.
 *
 * <p>An Allow here applies to no more requests than in MinIO, and a Deny to no fewer. So any
 * combination of translated policies grants no more than the originals did. Wherever a statement is
 * stricter, {@code losses} names the actions. The result does not depend on the order of MinIO's
 * lists, which changes between reads.
 *
 * @param losses sentences for the report, each starting with "loses" and the actions
 */
public record MinioPolicy(List<ObjectNode> statements, List<String> losses) {
    /** The differences from MinIO that no translation removes, as sentences for the report. */
    public static final List<String> COMMON_DIFFERENCES =
            List.of(
                    "these actions have no operation here, whichever wildcard allows them: "
                            + String.join(", ", MinioActions.WITHOUT_OPERATION),
                    "unlike in MinIO, a value above 2,048 characters, or the age of a Signature Version 2 URL, satisfies no Allow's condition and every Deny's",
                    "unlike in MinIO, a write with If-Match needs s3:GetObject, and a missing key gets 403 without s3:ListBucket",
                    "unlike in MinIO, the header x-amz-bypass-governance-retention always needs its action, which does not include s3:PutObjectRetention",
                    "unlike in MinIO, an upload with an ACL that grants access needs s3:PutObjectAcl, and a tag count needs s3:GetObjectTagging");

    public static MinioPolicy translate(JsonNode policy, MinioCaller caller) {
        return translate(List.of(policy), caller);
    }

    /** Translates several policies of one caller into one. */
    public static MinioPolicy translate(List<JsonNode> policies, MinioCaller caller) {
        Map<String, Set<String>> lostByReason = new TreeMap<>();
        BiConsumer<String, String> onLoss =
                (action, reason) ->
                        lostByReason.computeIfAbsent(reason, _ -> new TreeSet<>()).add(action);
        List<MinioStatement> originals =
                policies.stream()
                        .flatMap(policy -> elements(policy.path("Statement")).stream())
                        .map(statement -> new MinioStatement(statement, caller, onLoss))
                        .toList();
        Set<ObjectNode> statements = new LinkedHashSet<>();
        originals.forEach(original -> statements.addAll(original.translate()));
        originals.forEach(original -> statements.addAll(original.uploadGrants()));
        List<String> losses = new ArrayList<>();
        lostByReason.forEach((reason, lost) ->
                losses.add("loses %s: %s".formatted(String.join(", ", lost), reason)));
        return new MinioPolicy(List.copyOf(statements), List.copyOf(losses));
    }

    /**
     * Adds the right to list buckets, which an access key's policy must state. The list has only
     * the buckets that the key may use, as in MinIO without that right.
     */
    public MinioPolicy withBucketListing() {
        ObjectNode listing =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("Effect", "Allow")
                        .put("Action", "s3:ListAllMyBuckets")
                        .put("Resource", "*");
        return new MinioPolicy(
                Stream.concat(statements.stream(), Stream.of(listing)).toList(), losses);
    }

    /** Returns all statements as one document, which is invalid if there are none. */
    public String document() {
        return document(statements);
    }

    /**
     * Returns documents that together hold all statements.
     *
     * @throws IllegalArgumentException if a statement is too long and cannot be divided
     */
    public List<String> documents(int charsMax) {
        List<String> documents = new ArrayList<>();
        List<ObjectNode> part = new ArrayList<>();
        for (ObjectNode next : statements.stream().flatMap(s -> divided(s, charsMax)).toList()) {
            if (!part.isEmpty()
                    && document(part).length() + ",".length() + next.toString().length()
                            > charsMax) {
                documents.add(document(part));
                part.clear();
            }
            part.add(next);
        }
        if (!part.isEmpty()) {
            documents.add(document(part));
        }
        return documents;
    }

    /** Halves a statement's resources until each piece fits into a document. */
    private static Stream<ObjectNode> divided(ObjectNode statement, int charsMax) {
        if (document(List.of(statement)).length() <= charsMax) {
            return Stream.of(statement);
        }
        List<JsonNode> resources = elements(statement.path("Resource"));
        if (resources.size() < 2) {
            throw new IllegalArgumentException(
                    "a statement needs more than %d characters, and cannot be divided"
                            .formatted(charsMax));
        }
        int middle = resources.size() / 2;
        return Stream.of(resources.subList(0, middle), resources.subList(middle, resources.size()))
                .flatMap(half -> {
                    ObjectNode piece = statement.deepCopy();
                    piece.putArray("Resource").addAll(half);
                    return divided(piece, charsMax);
                });
    }

    private static String document(List<ObjectNode> statements) {
        return statements.stream()
                .map(JsonNode::toString)
                .collect(
                        Collectors.joining(
                                ",", "{\"Version\":\"2012-10-17\",\"Statement\":[", "]}"));
    }

    /** Returns the values of a policy element, which is one value, a list, or absent. */
    public static List<JsonNode> elements(JsonNode node) {
        return node.isArray() || node.isMissingNode() || node.isNull()
                ? node.valueStream().toList()
                : List.of(node);
    }

    static List<String> texts(JsonNode node) {
        return elements(node).stream().map(JsonNode::asText).sorted().toList();
    }
}
