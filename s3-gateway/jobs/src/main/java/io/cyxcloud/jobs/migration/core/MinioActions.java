package io.cyxcloud.jobs.migration.core;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.Glob;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The Action and NotAction of one of MinIO's statements, and the actions here that they stand for.
 *
 * <p>Each action here has a list of actions that MinIO checks for the same request. An Allow must
 * cover all of them, and a Deny any. The list of an operation that MinIO lacks has the nearest
 * equivalent and the action's own name, so only a wildcard grants it.
 *
 * @param patterns empty for all actions
 */
record MinioActions(List<String> patterns, List<String> excluded) {
    /** The actions that a translation can contain. */
    static final List<Action> S3 =
            Arrays.stream(Action.values())
                    .filter(action -> action.policyName().startsWith("s3:"))
                    .toList();

    /** MinIO's actions for which there is no operation here. */
    static final List<String> WITHOUT_OPERATION =
            names(
                    "ForceDeleteBucket PutObjectFanOut"
                            + " ReplicateDelete ReplicateObject ResetBucketReplicationState");

    static MinioActions of(JsonNode statement) {
        return new MinioActions(
                MinioPolicy.texts(statement.path("Action")),
                MinioPolicy.texts(statement.path("NotAction")));
    }

    /** Returns whether MinIO applies the statement to one of its actions. Case matters there. */
    boolean covers(String name) {
        return (patterns.isEmpty() || matches(patterns, name)) && !matches(excluded, name);
    }

    boolean namesAdministration() {
        return patterns.stream().anyMatch(one -> one.startsWith("admin:"));
    }

    /** Returns whether a pattern matches an S3 action of either store. */
    static boolean isKnown(String pattern) {
        return Stream.of(
                        S3.stream().map(Action::policyName).toList(),
                        WITHOUT_OPERATION,
                        names(
                                "HeadBucket GetBucketCors PutBucketCors DeleteBucketCors ReplicateTags GetObjectVersionForReplication ListenBucketNotification ListenNotification"))
                .flatMap(List::stream)
                .anyMatch(new Glob(pattern)::matches);
    }

    private static boolean matches(List<String> given, String name) {
        return given.stream().anyMatch(pattern -> new Glob(pattern).matches(name))
                || (name.equals("s3:GetObject") && given.contains("s3:GetObjectVersion"));
    }

    boolean allows(Action action) {
        return checked(action).stream().allMatch(this::covers)
                || (action == Action.LIST_BUCKET_VERSIONS && covers("s3:ListBucket"));
    }

    boolean denies(Action action) {
        return switch (action) {
            case DELETE_OBJECT_VERSION ->
                    covers("s3:DeleteObject") || covers("s3:DeleteObjectVersion");
            case LIST_BUCKET_VERSIONS -> covers("s3:ListBucket") || covers("s3:ListBucketVersions");
            // MinIO then lists the buckets for which one of the other two is allowed.
            case LIST_ALL_MY_BUCKETS ->
                    names("ListAllMyBuckets ListBucket GetBucketLocation").stream()
                            .allMatch(this::covers);
            default -> checked(action).stream().anyMatch(this::covers);
        };
    }

    /** Returns whether MinIO checks the bucket where we check the object. */
    static boolean isCheckedOnBucket(Action action) {
        return action.onObject() && checked(action).getFirst().endsWith("BucketPolicy");
    }

    /** Returns the actions that MinIO checks. The first determines what conditions can see. */
    static List<String> checked(Action action) {
        return switch (action) {
            case ABORT_MULTIPART_UPLOAD,
                    BYPASS_GOVERNANCE_RETENTION,
                    CREATE_BUCKET,
                    DELETE_BUCKET,
                    DELETE_BUCKET_POLICY,
                    DELETE_OBJECT,
                    DELETE_OBJECT_TAGGING,
                    GET_BUCKET_LOCATION,
                    GET_BUCKET_NOTIFICATION,
                    GET_BUCKET_OBJECT_LOCK_CONFIGURATION,
                    GET_BUCKET_POLICY,
                    GET_BUCKET_POLICY_STATUS,
                    GET_BUCKET_TAGGING,
                    GET_BUCKET_VERSIONING,
                    GET_ENCRYPTION_CONFIGURATION,
                    GET_LIFECYCLE_CONFIGURATION,
                    GET_OBJECT,
                    GET_OBJECT_ATTRIBUTES,
                    GET_OBJECT_LEGAL_HOLD,
                    GET_OBJECT_RETENTION,
                    GET_OBJECT_TAGGING,
                    GET_REPLICATION_CONFIGURATION,
                    LISTEN_BUCKET_NOTIFICATION,
                    LISTEN_NOTIFICATION,
                    LIST_ALL_MY_BUCKETS,
                    LIST_BUCKET,
                    LIST_BUCKET_MULTIPART_UPLOADS,
                    LIST_BUCKET_VERSIONS,
                    LIST_MULTIPART_UPLOAD_PARTS,
                    PUT_BUCKET_NOTIFICATION,
                    PUT_BUCKET_OBJECT_LOCK_CONFIGURATION,
                    PUT_BUCKET_POLICY,
                    PUT_BUCKET_TAGGING,
                    PUT_BUCKET_VERSIONING,
                    PUT_ENCRYPTION_CONFIGURATION,
                    PUT_LIFECYCLE_CONFIGURATION,
                    PUT_OBJECT,
                    PUT_OBJECT_LEGAL_HOLD,
                    PUT_OBJECT_RETENTION,
                    PUT_OBJECT_TAGGING,
                    PUT_REPLICATION_CONFIGURATION,
                    RESTORE_OBJECT ->
                    List.of(action.policyName());
            case DELETE_OBJECT_VERSION,
                    DELETE_OBJECT_VERSION_TAGGING,
                    GET_OBJECT_VERSION,
                    GET_OBJECT_VERSION_TAGGING,
                    PUT_OBJECT_VERSION_TAGGING ->
                    List.of(action.policyName().replace("Version", ""));
            case GET_OBJECT_VERSION_ATTRIBUTES ->
                    names("GetObjectVersionAttributes GetObjectVersion");
            case GET_ACCELERATE_CONFIGURATION,
                    GET_BUCKET_ACL,
                    GET_BUCKET_LOGGING,
                    GET_BUCKET_REQUEST_PAYMENT,
                    GET_BUCKET_WEBSITE,
                    GET_OBJECT_ACL,
                    GET_OBJECT_VERSION_ACL ->
                    names("GetBucketPolicy");
            case PUT_BUCKET_ACL, PUT_OBJECT_ACL, PUT_OBJECT_VERSION_ACL -> names("PutBucketPolicy");
            case GET_BUCKET_CORS -> names("GetBucketCors");
            case PUT_BUCKET_CORS -> names("PutBucketCors DeleteBucketCors");
            case LIST_TAGS_FOR_RESOURCE -> names("GetBucketTagging");
            case TAG_RESOURCE, UNTAG_RESOURCE -> names("PutBucketTagging");
            default ->
                    Stream.concat(
                                    names(equivalents(action)).stream(),
                                    Stream.of(action.policyName()))
                            .toList();
        };
    }

    /** Returns the nearest equivalents of an operation that MinIO lacks. */
    private static String equivalents(Action action) {
        String name = action.policyName();
        boolean reads = name.startsWith("s3:Get") || name.startsWith("s3:List");
        return switch (action) {
            case GET_OBJECT_ANNOTATION,
                    GET_OBJECT_VERSION_ANNOTATION,
                    LIST_OBJECT_ANNOTATIONS,
                    LIST_OBJECT_VERSION_ANNOTATIONS ->
                    "GetObject GetObjectTagging";
            case PUT_OBJECT_ANNOTATION, PUT_OBJECT_VERSION_ANNOTATION ->
                    "PutObject PutObjectTagging";
            case DELETE_OBJECT_ANNOTATION, DELETE_OBJECT_VERSION_ANNOTATION ->
                    "DeleteObjectTagging DeleteObject DeleteObjectVersion";
            case GET_INCOMPLETE_UPLOAD -> "GetObject ListMultipartUploadParts";
            case PUT_INVENTORY_CONFIGURATION -> "PutBucketPolicy ListBucket";
            default -> (reads ? "Get" : "Put") + (action.onObject() ? "Object" : "BucketPolicy");
        };
    }

    private static List<String> names(String words) {
        return Arrays.stream(words.split(" ", -1)).map("s3:"::concat).toList();
    }
}
