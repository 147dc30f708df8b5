package io.cyxcloud.admin.history;

import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.job.JobApi;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The endpoints that list and undo deletions. Times are Unix ms. */
public final class UndeleteApi {
    /** Selects a page of deleted keys, as a listing of S3 does. */
    public record KeysRequest(
            String bucket,
            @Nullable String prefix,
            @Nullable String delimiter,
            @Nullable String after) {}

    public record Key(String key, long sizeBytes, long deletedMs) {}

    /**
     * A page, which may be empty although {@code next} continues it.
     *
     * @param prefixes the common prefixes that have deleted keys
     * @param sinceMs earlier deletions have left the history, or the caller may not see them
     */
    public record Keys(
            List<Key> keys, List<String> prefixes, long sinceMs, @Nullable String next) {}

    /** Selects the deleted buckets whose names have a prefix and follow a name. */
    public record BucketsRequest(@Nullable String prefix, @Nullable String after) {}

    /** A deleted bucket. Its id tells it from others that had its name. */
    public record Bucket(String name, String id, long createdMs, long deletedMs) {}

    /** A page, sorted by name, and then with the latest deletion first. */
    public record Buckets(List<Bucket> buckets, @Nullable String next) {}

    /**
     * Undeletes one key, or the keys with a prefix. Without either, it undeletes the bucket if that
     * is deleted, and its keys and versions.
     *
     * @param sinceMs the time of the earliest deletion to undo. The default is the start of the
     *     history window, but for a whole bucket the start of its last run of deletions
     * @param untilMs the time of the latest deletion to undo; only for a key or a prefix
     * @param bucketId the deleted bucket; the default is the last one that had the name
     * @param printSteps as for a restore
     */
    public record Request(
            String bucket,
            @Nullable String key,
            @Nullable String prefix,
            @Nullable Long sinceMs,
            @Nullable Long untilMs,
            @Nullable String bucketId,
            boolean dryRun,
            boolean printSteps) {}

    /**
     * A started undelete.
     *
     * @param job has the result of a restore
     * @param sinceMs earlier deletions stay; it may be later than requested
     * @param undeletesBucket whether the bucket was deleted
     * @param warnings what does not come back, apart from the keys that the job skips
     * @param isPartial whether deletions that a whole bucket's undelete should undo may be out of
     *     reach; a warning then says so
     * @param earlierVersionsMs the {@code sinceMs} that would also bring back the earlier deleted
     *     versions of a whole bucket; null if there can be none
     */
    public record Started(
            JobApi.Job job,
            long sinceMs,
            boolean undeletesBucket,
            List<String> warnings,
            boolean isPartial,
            @Nullable Long earlierVersionsMs) {}

    public static final Endpoint<KeysRequest, Keys> KEYS =
            Endpoint.get(
                            "listDeletedKeys",
                            "/history/deleted",
                            "admin:GetHistory",
                            KeysRequest.class,
                            Keys.class,
                            "Return a page of the deleted keys. Needs s3:ListBucket. Without the permissions of an as-of listing, it has only the deletions since the caller's access last changed.")
                    .with(Endpoint.Access.OWN);
    public static final Endpoint<BucketsRequest, Buckets> BUCKETS =
            Endpoint.get(
                            "listDeletedBuckets",
                            "/history/deleted-buckets",
                            "admin:GetHistory",
                            BucketsRequest.class,
                            Buckets.class,
                            "Return a page of the deleted buckets that the caller may undelete.")
                    .with(Endpoint.Access.OWN);
    public static final Endpoint<Request, Started> UNDELETE =
            Endpoint.post(
                            "undelete",
                            "/history/undelete",
                            "admin:RestoreHistory",
                            Request.class,
                            Started.class,
                            "Start or preview the undeletion of a key, a prefix or a bucket. It removes and overwrites nothing. Needs s3:ListBucket, s3:GetObject and s3:PutObject, and for a deleted bucket s3:CreateBucket and s3:DeleteBucket.")
                    .with(Endpoint.Access.OWN);

    private UndeleteApi() {}
}
