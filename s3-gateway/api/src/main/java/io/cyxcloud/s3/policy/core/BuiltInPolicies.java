package io.cyxcloud.s3.policy.core;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.identity.BuiltInPolicy;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityRow;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The documents of the built-in policies, in the form of managed policies. */
public final class BuiltInPolicies {
    /** Stored policies have ids of hex digits. */
    private static final String ID_PREFIX = "BUILTIN";

    private static final int ID_HASH_CHARS = 16;

    private static final List<String> SETTINGS =
            List.of(
                    "s3:GetBucketLocation",
                    "s3:GetBucketVersioning",
                    "s3:GetBucketTagging",
                    "s3:GetBucketObjectLockConfiguration",
                    "s3:GetEncryptionConfiguration",
                    "s3:GetLifecycleConfiguration",
                    "s3:GetBucketCORS");
    private static final List<String> READS =
            concat(
                    SETTINGS,
                    List.of(
                            "s3:GetObject*",
                            "s3:ListBucket*",
                            "s3:ListObject*",
                            "s3:ListMultipartUploadParts"));

    /** Without ACLs, retention and legal holds, which affect other users beyond the data itself. */
    private static final List<String> WRITES =
            concat(
                    READS,
                    List.of(
                            "s3:PutObject",
                            "s3:PutObject*Tagging",
                            "s3:PutObject*Annotation",
                            "s3:DeleteObject*",
                            "s3:AbortMultipartUpload",
                            "s3:RestoreObject",
                            "s3:CreateBucket"));

    private BuiltInPolicies() {}

    /** Returns the built-in policy with this name, if there is one. */
    public static Optional<EntityRow> find(String name) {
        return BuiltInPolicy.parse(name).map(BuiltInPolicies::row);
    }

    /**
     * Returns stored and built-in policies, sorted by name.
     *
     * @param identities the policies for single buckets are included if one of these has them
     */
    public static List<EntityRow> addTo(List<EntityRow> stored, List<EntityRow> identities) {
        Map<String, EntityRow> all = new TreeMap<>();
        Stream.concat(
                        Arrays.stream(BuiltInPolicy.Level.values()).map(BuiltInPolicy.Level::text),
                        identities.stream().flatMap(row -> row.attached().stream()))
                .distinct()
                .flatMap(name -> find(name).stream())
                .forEach(row -> all.put(row.entity().name(), row));
        stored.forEach(row -> all.put(row.entity().name(), row));
        return List.copyOf(all.values());
    }

    public static boolean isBuiltIn(EntityRow row) {
        return row.id().startsWith(ID_PREFIX);
    }

    private static EntityRow row(BuiltInPolicy policy) {
        String id = ID_PREFIX + MessageDigests.sha256Hex(policy.name()).substring(0, ID_HASH_CHARS);
        return EntityRow.of(
                Entity.policy(policy.name()), id, description(policy), document(policy), 0);
    }

    private static String description(BuiltInPolicy policy) {
        boolean all = policy.bucket().isEmpty();
        String scope = all ? "the account's buckets" : "bucket " + policy.bucket();
        return switch (policy.level()) {
            case AMAZON_READ_ONLY -> "Read the objects and all settings of " + scope + ".";
            case AMAZON_FULL -> "Every S3 action on " + scope + ".";
            case READ_ONLY -> "List and read the objects of " + scope + ".";
            case READ_WRITE -> "List, read, write and delete the objects of " + scope + ".";
            case ADMINISTRATOR ->
                    all
                            ? "Everything: data, history, identities and the cluster."
                            : "Everything on "
                                    + scope
                                    + ", including its policy, quota and history.";
            case DIAGNOSTICS ->
                    all
                            ? "See the health of the cluster."
                            : "See the settings and usage of " + scope + ", but not its objects.";
        };
    }

    private static String document(BuiltInPolicy policy) {
        boolean all = policy.bucket().isEmpty();
        List<String> actions =
                switch (policy.level()) {
                    case AMAZON_READ_ONLY -> List.of("s3:Get*", "s3:List*");
                    case AMAZON_FULL -> List.of("s3:*");
                    case READ_ONLY -> READS;
                    case READ_WRITE -> WRITES;
                    case ADMINISTRATOR ->
                            all
                                    ? List.of("*", "cyx:*", "admin:*")
                                    : List.of("s3:*", "cyx:*", "admin:*");
                    case DIAGNOSTICS ->
                            all
                                    ? List.of("admin:GetStatus")
                                    : concat(SETTINGS, List.of("admin:GetBucketUsage"));
                };
        String arn = PolicyRequest.arn(policy.bucket());
        return "{\"Version\":\"2012-10-17\",\"Statement\":[{\"Effect\":\"Allow\",\"Action\":%s,\"Resource\":%s}]}"
                .formatted(array(actions), array(all ? List.of("*") : List.of(arn, arn + "/*")));
    }

    /** Neither actions nor bucket names contain characters that JSON escapes. */
    private static String array(List<String> texts) {
        return texts.stream().collect(Collectors.joining("\",\"", "[\"", "\"]"));
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
