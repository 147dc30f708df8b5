package io.cyxcloud.jobs.migration.core;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.s3.policy.core.Glob;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One key of a Condition block, in MinIO's policy or in its translation.
 *
 * <p>MinIO differs from AWS in three ways. Some keys are empty instead of absent. A negated
 * operator negates its qualifier too, and a numeric or date operator is false for an absent key.
 * The keys for tags have other values, depending on the action.
 */
record MinioCondition(String operator, String key, List<String> values) {
    private static final String ALL = "ForAllValues:";
    private static final String ANY = "ForAnyValue:";
    private static final String EXISTING_TAG = "s3:ExistingObjectTag/";
    private static final String REQUEST_TAG = "s3:RequestObjectTag/";

    /** For these actions, all keys for tags describe the stored object. */
    private static final Set<String> SEE_STORED_TAGS =
            Set.of("s3:GetObject", "s3:GetObjectTagging", "s3:DeleteObjectTagging");

    /** For these, all describe the request. For other actions they are absent. */
    private static final Set<String> SEE_SENT_TAGS = Set.of("s3:PutObject", "s3:PutObjectTagging");

    private static final Set<String> NEVER_ABSENT =
            Set.of(
                    "aws:Referer",
                    "aws:UserAgent",
                    "s3:authType",
                    "s3:signatureversion",
                    "s3:versionid");

    sealed interface Translation {}

    /** Conditions here that all hold exactly if MinIO's does. None if that is always. */
    record Equivalent(List<MinioCondition> conditions) implements Translation {}

    enum Other implements Translation {
        NEVER_HOLDS,
        NO_EQUIVALENT
    }

    static List<MinioCondition> of(JsonNode statement) {
        List<MinioCondition> all = new ArrayList<>();
        statement
                .path("Condition")
                .forEachEntry((operator, block) ->
                        block.forEachEntry((key, values) ->
                                all.add(
                                        new MinioCondition(
                                                operator, key, MinioPolicy.texts(values)))));
        return all;
    }

    /** Returns the condition that a request has a key, or lacks it. */
    static MinioCondition present(String key, boolean isPresent) {
        return new MinioCondition("Null", key, List.of(Boolean.toString(!isPresent)));
    }

    /**
     * Translates the condition.
     *
     * @param action the action that MinIO checks
     */
    Translation translate(String action, MinioCaller caller) {
        if (!values.stream().allMatch(caller::resolves) || !hasOperatorOfItsType()) {
            return Other.NO_EQUIVALENT;
        }
        return new MinioCondition(operator, key, values.stream().map(caller::resolve).toList())
                .translateKey(action, caller);
    }

    /** Returns MinIO's result for a request without the key, or a default if it is unknown. */
    boolean holdsIfAbsent(boolean ifUnknown) {
        if (!hasOperatorOfItsType() || values.stream().anyMatch(value -> value.contains("${"))) {
            return ifUnknown;
        }
        return holds(NEVER_ABSENT.contains(key) ? "" : null);
    }

    /** Returns the values as our policies write them. */
    List<String> valuesHere() {
        return operator.contains("Like")
                ? values.stream().map(MinioResources::bytewise).toList()
                : values;
    }

    private Translation translateKey(String action, MinioCaller caller) {
        if (MinioCaller.NAME_KEY.matcher(key).matches()) {
            return caller.name() == null ? as("aws:username") : constant(caller.name());
        }
        if (key.startsWith(EXISTING_TAG) || key.startsWith(REQUEST_TAG)) {
            String tag = key.substring(key.indexOf('/') + 1);
            if (SEE_STORED_TAGS.contains(action)) {
                return as(EXISTING_TAG + tag);
            }
            return SEE_SENT_TAGS.contains(action) ? as(REQUEST_TAG + tag) : constant(null);
        }
        boolean bypasses = action.equals("s3:BypassGovernanceRetention");
        return switch (key) {
            case "aws:CurrentTime",
                    "aws:EpochTime",
                    "aws:Referer",
                    "aws:SecureTransport",
                    "aws:SourceIp",
                    "aws:UserAgent",
                    "s3:authType",
                    "s3:delimiter",
                    "s3:max-keys",
                    "s3:prefix",
                    "s3:signatureversion",
                    "s3:x-amz-content-sha256",
                    "s3:x-amz-metadata-directive",
                    "s3:x-amz-server-side-encryption",
                    "s3:x-amz-server-side-encryption-aws-kms-key-id",
                    "s3:x-amz-storage-class",
                    "s3:object-lock-legal-hold" ->
                    as(key);
            case "aws:principaltype" -> constant(caller.type());
            case "s3:LocationConstraint" -> constant(null);
            case "s3:RequestObjectTagKeys" -> {
                if (SEE_STORED_TAGS.contains(action)) {
                    yield Other.NO_EQUIVALENT;
                }
                yield SEE_SENT_TAGS.contains(action) ? as(key) : constant(null);
            }
            case "s3:object-lock-mode", "s3:object-lock-retain-until-date" -> unless(bypasses);
            case "s3:object-lock-remaining-retention-days" ->
                    bypasses || action.equals("s3:PutObjectRetention")
                            ? unless(bypasses)
                            : constant(null);
            case "s3:x-amz-server-side-encryption-customer-algorithm" ->
                    unless(action.matches("s3:GetObject(.*Attributes)?"));
            // A migration changes version ids.
            case "s3:versionid" ->
                    unless(!isNull() && !Set.of("", "*", "?*", "null").containsAll(values));
            case "s3:x-amz-copy-source" -> copySource();
            case "s3:signatureAge" -> signatureAge();
            default -> Other.NO_EQUIVALENT;
        };
    }

    /** MinIO sees the header as it was sent. Here it is decoded, and has no leading slash. */
    private Translation copySource() {
        List<String> canonical = values.stream().map(one -> one.replaceFirst("^/", "")).toList();
        return new MinioCondition(operator, key, canonical)
                .unless(values.stream().anyMatch(value -> value.contains("%")));
    }

    /** In MinIO, only a presigned URL has an age. */
    private Translation signatureAge() {
        if (holds(null) || isNull()) {
            return Other.NO_EQUIVALENT;
        }
        return new Equivalent(
                List.of(
                        new MinioCondition(comparison(), key, values),
                        new MinioCondition(
                                "StringEquals", "s3:authType", List.of("REST-QUERY-STRING"))));
    }

    private Translation unless(boolean differs) {
        return differs ? Other.NO_EQUIVALENT : as(key);
    }

    /** Returns the same test of a key here, with MinIO's result for a request that lacks it. */
    private Translation as(String keyHere) {
        boolean neverAbsent = NEVER_ABSENT.contains(key);
        if (isNull()) {
            return neverAbsent
                    ? constant("")
                    : new Equivalent(List.of(new MinioCondition("Null", keyHere, values)));
        }
        String qualifier = "";
        if (key.equals("s3:RequestObjectTagKeys")) {
            qualifier = operator.startsWith(ALL) == isNegated() ? ANY : ALL;
        }
        boolean holdsThere = holds(neverAbsent ? "" : null);
        boolean holdsHere = qualifier.isEmpty() ? isNegated() : qualifier.equals(ALL);
        String suffix = holdsThere && !holdsHere ? "IfExists" : "";
        var test = new MinioCondition(qualifier + comparison() + suffix, keyHere, values);
        return new Equivalent(
                holdsHere && !holdsThere ? List.of(test, present(keyHere, true)) : List.of(test));
    }

    /** Decides a condition on a key whose value in MinIO is known. Null stands for absent. */
    private Translation constant(@Nullable String actual) {
        if (actual != null && values.stream().anyMatch(value -> value.contains("${"))) {
            return Other.NO_EQUIVALENT;
        }
        return holds(actual) ? new Equivalent(List.of()) : Other.NEVER_HOLDS;
    }

    /** Evaluates the condition as MinIO does. Only string operators and Null can have a value. */
    private boolean holds(@Nullable String actual) {
        if (isNull()) {
            return values.contains("true") == (actual == null);
        }
        if (!comparison().startsWith("String")) {
            return operator.endsWith("IfExists") || operator.endsWith("NotIpAddress");
        }
        boolean matches =
                actual == null
                        ? operator.startsWith(ALL)
                        : values.stream().anyMatch(value -> matches(value, actual));
        return matches != isNegated();
    }

    private boolean matches(String value, String actual) {
        if (operator.endsWith("Like")) {
            return new Glob(value).matches(actual);
        }
        return operator.endsWith("IgnoreCase")
                ? value.equalsIgnoreCase(actual)
                : value.equals(actual);
    }

    /** The stores format and convert values differently, so other combinations could differ. */
    private boolean hasOperatorOfItsType() {
        String operators =
                switch (key) {
                    case "aws:CurrentTime", "s3:object-lock-retain-until-date" -> "Date.*";
                    case "aws:EpochTime",
                            "s3:object-lock-remaining-retention-days",
                            "s3:signatureAge" ->
                            "Numeric.*";
                    case "s3:max-keys" -> "Numeric.*|String.*";
                    case "aws:SecureTransport" -> "Bool|String.*";
                    case "aws:SourceIp" -> "(Not)?IpAddress|String.*";
                    default -> "String.*";
                };
        return isNull() || comparison().matches(operators);
    }

    /** Returns the operator without its qualifier and IfExists. */
    private String comparison() {
        return operator.substring(operator.indexOf(':') + 1).replace("IfExists", "");
    }

    private boolean isNull() {
        return comparison().equals("Null");
    }

    private boolean isNegated() {
        return operator.contains("Not");
    }
}
