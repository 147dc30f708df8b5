package io.cyxcloud.s3.replication.core;

import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.StorageClasses;
import io.cyxcloud.s3.protocol.core.XmlChildren;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.tagging.core.Tagging;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A bucket's replication configuration. Source: S3's PutBucketReplication.
 *
 * @param bucket the name of the destination, which all rules share
 * @param enabled the enabled rules, highest priority first
 */
public record ReplicationRules(String bucket, List<Rule> enabled) {
    private static final String ARN = "arn:aws:s3:::";
    private static final int RULES_MAX = 1_000;
    private static final int ID_CHARS_MAX = 255;

    /**
     * One rule.
     *
     * @param existing whether versions from before the configuration are replicated
     * @param headers the storage class and the encryption of replicas, as request headers
     */
    public record Rule(
            long priority,
            String prefix,
            Map<String, String> tags,
            boolean markers,
            boolean existing,
            Map<String, String> headers) {}

    /** Returns the rule that replicates an object, if any. */
    public Optional<Rule> forObject(String key, Map<String, String> tags) {
        return enabled.stream()
                .filter(rule ->
                        key.startsWith(rule.prefix())
                                && tags.entrySet().containsAll(rule.tags().entrySet()))
                .findFirst();
    }

    public Optional<Rule> forMarker(String key) {
        return forObject(key, Map.of()).filter(Rule::markers);
    }

    /**
     * Parses a document whose element names have been checked.
     *
     * @throws S3Exception MalformedXML, InvalidRequest or NotImplemented
     */
    public static ReplicationRules parse(byte[] document) {
        List<XmlElement> rules = XmlElement.parse(document, "ReplicationConfiguration").all("Rule");
        if (rules.isEmpty() || rules.size() > RULES_MAX) {
            throw S3Error.INVALID_REQUEST.failure(
                    "A replication configuration has 1 to 1,000 rules.");
        }
        Set<String> destinations = new HashSet<>();
        Set<String> ids = new HashSet<>();
        Set<Long> priorities = new HashSet<>();
        List<Rule> enabled = new ArrayList<>();
        for (XmlElement element : rules) {
            Rule rule = rule(element);
            String id = element.childText("ID");
            if (id != null && (id.length() > ID_CHARS_MAX || !ids.add(id))) {
                throw S3Error.INVALID_REQUEST.failure(
                        "Rule ids must be unique, and have at most 255 characters.");
            }
            if (element.child("Filter") != null && !priorities.add(rule.priority())) {
                throw S3Error.INVALID_REQUEST.failure(
                        "Rules with a filter must have different priorities.");
            }
            destinations.add(
                    XmlChildren.required(XmlChildren.required(element, "Destination"), "Bucket")
                            .text());
            if (isEnabled(element)) {
                enabled.add(rule);
            }
        }
        if (destinations.size() > 1) {
            throw S3Error.NOT_IMPLEMENTED.failure("All rules must have the same destination.");
        }
        String arn = destinations.iterator().next();
        if (!arn.startsWith(ARN)) {
            throw S3Error.INVALID_REQUEST.failure(
                    "The destination must have the form " + ARN + "BUCKET.");
        }
        enabled.sort(Comparator.comparingLong(Rule::priority).reversed());
        return new ReplicationRules(arn.substring(ARN.length()), List.copyOf(enabled));
    }

    private static Rule rule(XmlElement rule) {
        XmlElement filter = rule.child("Filter");
        if (filter != null && (rule.child("Prefix") != null || filter.children().size() > 1)) {
            throw S3Error.MALFORMED_XML.failure(
                    "A rule has either a Prefix, or a Filter with one element. In place of 'mc replicate', use 'cyxcloud replication'.");
        }
        XmlElement conditions =
                filter == null ? rule : Objects.requireNonNullElse(filter.child("And"), filter);
        Map<String, String> tags =
                Tagging.parse(
                        new XmlElement("TagSet", "", conditions.all("Tag")),
                        Tagging.OBJECT_TAGS_MAX);
        XmlElement deletes = rule.child("DeleteMarkerReplication");
        if (filter != null && deletes == null) {
            throw S3Error.INVALID_REQUEST.failure(
                    "A rule with a filter must have DeleteMarkerReplication.");
        }
        boolean markers = deletes == null || isEnabled(deletes);
        if (markers && !tags.isEmpty()) {
            throw S3Error.INVALID_REQUEST.failure(
                    "A rule that filters by tags cannot replicate delete markers.");
        }
        XmlElement existing = rule.child("ExistingObjectReplication");
        return new Rule(
                Objects.requireNonNullElse(XmlChildren.numberIfAny(rule, "Priority"), 0L),
                Objects.toString(conditions.childText("Prefix"), ""),
                tags,
                markers,
                existing != null && isEnabled(existing),
                headers(XmlChildren.required(rule, "Destination")));
    }

    private static Map<String, String> headers(XmlElement destination) {
        Map<String, String> headers = new TreeMap<>();
        if (destination.child("StorageClass") != null) {
            headers.put(
                    StorageClasses.HEADER,
                    XmlChildren.required(destination, "StorageClass").text());
        }
        XmlElement encryption = destination.child("EncryptionConfiguration");
        if (encryption != null) {
            headers.put("x-amz-server-side-encryption", "aws:kms");
            headers.put(
                    "x-amz-server-side-encryption-aws-kms-key-id",
                    XmlChildren.required(encryption, "ReplicaKmsKeyID").text());
        }
        if (!headers.values().stream().allMatch(value -> value.matches("[!-~]{1,2048}"))) {
            throw S3Error.INVALID_REQUEST.failure(
                    "The destination's storage class or key id is not valid.");
        }
        return headers;
    }

    private static boolean isEnabled(XmlElement parent) {
        return switch (XmlChildren.required(parent, "Status").text().strip()) {
            case "Enabled" -> true;
            case "Disabled" -> false;
            default -> throw S3Error.MALFORMED_XML.failure();
        };
    }
}
