package io.cyxcloud.server.admin.history;

import io.cyxcloud.placement.restore.PointInTimeRestore;
import io.cyxcloud.server.admin.api.AdminException;
import io.cyxcloud.server.admin.api.Endpoint;
import io.cyxcloud.server.admin.api.None;
import io.cyxcloud.server.admin.job.JobApi;
import io.cyxcloud.server.config.ConfigValue;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The endpoints for history and restores. Times are Unix ms. */
public final class HistoryApi {
    public record Window(long fromMs, long nowMs) {}

    public record State(long sizeBytes, String etag) {}

    /** A key's states at two times. A side is null if the key did not exist. */
    public record Change(String key, @Nullable State before, @Nullable State after) {}

    public record DiffRequest(
            String bucket,
            @Nullable String prefix,
            long fromMs,
            long toMs,
            @Nullable String after) {}

    /** A page, which may be empty although {@code next} continues it. */
    public record Diff(List<Change> changes, @Nullable String next) {}

    /** Selects a key's changes from {@code fromMs} to {@code toMs}. */
    public record KeyRequest(String bucket, String key, long fromMs, long toMs) {}

    /** The state that a key had from a time on; null if it was deleted. */
    public record Revision(long atMs, @Nullable State state) {}

    /**
     * Revisions, newest first. If there are more, {@code nextToMs} is the next page's {@code toMs}.
     */
    public record Revisions(List<Revision> revisions, @Nullable Long nextToMs) {}

    /** Selects the changes below a prefix from {@code fromMs} until just before {@code toMs}. */
    public record ActivityRequest(String bucket, @Nullable String prefix, long fromMs, long toMs) {}

    /**
     * Writes or deletions that one principal made in quick succession.
     *
     * @param principal empty for other principals, unless the caller may list events
     * @param firstKey the key of the earliest change
     */
    public record Burst(
            long firstMs,
            long lastMs,
            String principal,
            boolean deletion,
            long count,
            String firstKey) {}

    /**
     * Bursts, newest first. If there may be more, {@code nextToMs} is the next page's {@code toMs}.
     */
    public record Activity(List<Burst> bursts, @Nullable Long nextToMs) {}

    /**
     * Restores one key, or a prefix, or the whole bucket if both are absent.
     *
     * @param printSteps whether the job's output has every {@link RestoreStep} as a line of JSON
     */
    public record RestoreRequest(
            String bucket,
            @Nullable String prefix,
            @Nullable String key,
            Long toMs,
            boolean dryRun,
            boolean printSteps) {}

    /** The action is restore, replace or delete. The detail is empty unless the key was skipped. */
    public record RestoreStep(
            String key, String action, PointInTimeRestore.Outcome outcome, String detail) {}

    /** Complete counts, and the first 500 changed and skipped keys. */
    public record RestoreResult(
            long changed,
            long skipped,
            List<RestoreStep> firstChanged,
            List<RestoreStep> firstSkipped) {}

    /**
     * Keeps a duration of history, such as {@code 0s} or {@code 1d}. The log records {@code by}.
     */
    public record Trim(String keep, @Nullable String by) {
        /** Parses {@code keep}. Throws {@link AdminException} if it is invalid. */
        public Duration duration() {
            try {
                return Duration.ofMillis(ConfigValue.duration(keep).toMillis());
            } catch (IllegalArgumentException | ArithmeticException e) {
                throw AdminException.invalid(
                        "cannot keep " + keep + ": expected a duration such as 0s, 30m or 1d");
            }
        }
    }

    /** The nodes' disk use. The used bytes include deleted shards that await compaction. */
    public record Space(long liveBytes, long usedBytes, long fullNodes, int nodes) {}

    public static final Endpoint<None, Window> WINDOW =
            Endpoint.get(
                            "getHistoryWindow",
                            "/history/window",
                            "admin:GetHistory",
                            None.class,
                            Window.class,
                            "Return the times that can be read and restored.")
                    .with(Endpoint.Access.OWN);
    public static final Endpoint<DiffRequest, Diff> DIFF =
            Endpoint.get(
                            "getHistoryDiff",
                            "/history/diff",
                            "admin:GetHistory",
                            DiffRequest.class,
                            Diff.class,
                            "Return a page of the keys that differ between two times. Needs the permissions of an as-of listing.")
                    .with(Endpoint.Access.OWN);
    public static final Endpoint<KeyRequest, Revisions> KEY =
            Endpoint.get(
                            "getKeyHistory",
                            "/history/key",
                            "admin:GetHistory",
                            KeyRequest.class,
                            Revisions.class,
                            "Return a page of a key's past states. Needs the permissions of an as-of listing.")
                    .with(Endpoint.Access.OWN);
    public static final Endpoint<RestoreRequest, JobApi.Job> RESTORE =
            Endpoint.post(
                            "restoreHistory",
                            "/history/restore",
                            "admin:RestoreHistory",
                            RestoreRequest.class,
                            JobApi.Job.class,
                            "Start or preview a restore to a time. S3 permissions are checked per key. The result has the counts changed and skipped, and the first 500 keys of each.")
                    .with(Endpoint.Access.OWN);

    public static final Endpoint<ActivityRequest, Activity> ACTIVITY =
            Endpoint.get(
                            "getHistoryActivity",
                            "/history/activity",
                            "admin:GetHistory",
                            ActivityRequest.class,
                            Activity.class,
                            "Return a page of the times at which keys were written or deleted. Needs the permissions of an as-of listing.")
                    .with(Endpoint.Access.OWN);
    public static final Endpoint<Trim, Window> TRIM =
            Endpoint.post(
                    "trimHistory",
                    "/history/trim",
                    "admin:TrimHistory",
                    Trim.class,
                    Window.class,
                    "Discard the older history of all buckets, to free space. This cannot be undone.");
    public static final Endpoint<None, Space> SPACE =
            Endpoint.get(
                    "getHistorySpace",
                    "/history/space",
                    "admin:TrimHistory",
                    None.class,
                    Space.class,
                    "Return the nodes' disk use, which shows the progress of a trim.");

    private HistoryApi() {}
}
