package io.cyxcloud.jobs.migration.core;

import io.cyxcloud.s3.policy.core.Action;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * An operation in which MinIO's conditions on some keys see other values than ours. A statement
 * with such a condition gets the stricter of both results for this operation.
 *
 * @param name the value of {@code cyx:Operation}
 * @param actions the affected actions that the operation needs here
 * @param keys matches the affected condition keys
 * @param seesNothing whether the keys have no value in MinIO. Otherwise they have one that our
 *     conditions cannot see
 */
record MinioOperation(String name, Set<Action> actions, Pattern keys, boolean seesNothing) {
    private static final Set<Action> READS = Set.of(Action.GET_OBJECT, Action.GET_OBJECT_VERSION);
    private static final Set<Action> WRITE = Set.of(Action.PUT_OBJECT);
    private static final Set<Action> VERSION_DELETES =
            Set.of(Action.DELETE_OBJECT_VERSION, Action.BYPASS_GOVERNANCE_RETENTION);

    private static final String TAGS = "s3:(Existing|Request)ObjectTag.*";
    private static final String VERSION = "s3:versionid";
    private static final String COPY = "s3:x-amz-(copy-source|metadata-directive)";
    private static final String PROPERTIES =
            "s3:x-amz-(server-side-encryption.*|storage-class)"
                    + "|s3:object-lock-(legal-hold|mode|retain-until-date)";

    static final List<MinioOperation> ALL =
            List.of(
                    // MinIO checks each request of an upload alone, and we only the first.
                    blind("UploadPart", WRITE, PROPERTIES),
                    blind("UploadPartCopy", WRITE, PROPERTIES),
                    blind("CompleteMultipartUpload", WRITE, PROPERTIES),
                    // It reads neither a form's fields nor the versions of a batch.
                    blind("PostObject", WRITE, PROPERTIES, TAGS),
                    blind("DeleteObjects", VERSION_DELETES, VERSION),
                    // It reads stored tags only for a GET or HEAD.
                    blind("GetObjectAttributes", READS, TAGS),
                    // It checks both sides of a copy with all of the request's values.
                    mixed("CopyObject", READS, TAGS, PROPERTIES, COPY),
                    mixed("UploadPartCopy", READS, TAGS, PROPERTIES, COPY),
                    mixed("CopyObject", WRITE, VERSION),
                    mixed("UploadPartCopy", WRITE, VERSION));

    private static MinioOperation blind(String name, Set<Action> actions, String... keys) {
        return new MinioOperation(name, actions, Pattern.compile(String.join("|", keys)), true);
    }

    private static MinioOperation mixed(String name, Set<Action> actions, String... keys) {
        return new MinioOperation(name, actions, Pattern.compile(String.join("|", keys)), false);
    }

    static boolean testsTags(MinioCondition condition) {
        return condition.key().matches(TAGS);
    }

    /** Returns whether MinIO can decide a condition differently for an action of this operation. */
    boolean affects(Action action, MinioCondition condition) {
        return actions.contains(action) && keys.matcher(condition.key()).matches();
    }
}
