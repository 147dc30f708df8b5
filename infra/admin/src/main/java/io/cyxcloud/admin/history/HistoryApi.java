package io.cyxcloud.admin.history;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.jobs.engine.JobWork;
import io.cyxcloud.placement.restore.RestoreStep;
import io.cyxcloud.runtime.config.ConfigValue;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints for history and restores. Times are Unix ms. A <i>point</i> is a snapshot's name,
 * or a time in ISO 8601 or Unix ms.
 */
public final class HistoryApi {
    /** Limits the window to a bucket's lifetime, if the caller may list the prefix's history. */
    public record WindowRequest(@Nullable String bucket, @Nullable String prefix) {}

    public record Window(long fromMs, long nowMs) {}

    public record State(long sizeBytes, String etag) {}

    /** A key's states at two points. A side is null if the key did not exist. */
    public record Change(String key, @Nullable State before, @Nullable State after) {}

    /**
     * Compares two times or two snapshots, or one point with the present if {@code to} is absent.
     */
    public record DiffRequest(
            String bucket,
            @Nullable String prefix,
            String from,
            @Nullable String to,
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
     * @param to a point
     * @param rate changed keys per second; 0 is no limit
     * @param printSteps whether the job's output has every {@link RestoreStep} as a line of JSON
     */
    public record RestoreRequest(
            String bucket,
            @Nullable String prefix,
            @Nullable String key,
            String to,
            int rate,
            boolean dryRun,
            boolean printSteps) {
        public RestoreRequest {
            JobApi.checkRate(JobKind.RESTORE, rate);
        }
    }

    /**
     * The cursor and the result of a restore.
     *
     * @param after the last finished key
     * @param count the number of compared keys
     * @param firstChanged up to 500 keys for a preview, and otherwise 20, as for the skipped ones
     * @param resumed whether the job was interrupted. {@code changed} is then a lower bound,
     *     because it lacks the changes that followed the last saved cursor
     */
    public record RestoreResult(
            String after,
            long count,
            long changed,
            long skipped,
            List<RestoreStep> firstChanged,
            List<RestoreStep> firstSkipped,
            boolean resumed)
            implements JobWork.Cursor {
        static final RestoreResult START =
                new RestoreResult("", 0, 0, 0, List.of(), List.of(), false);

        /** Returns this cursor as the start of a run. A restore's first run has the epoch 1. */
        RestoreResult inEpoch(long epoch) {
            return new RestoreResult(
                    after, count, changed, skipped, firstChanged, firstSkipped, epoch > 1);
        }

        @Override
        public String summary() {
            return "%s compared, %s%,d changed, %,d skipped"
                    .formatted(
                            Plural.of(count, "key"), resumed ? "at least " : "", changed, skipped);
        }
    }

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

    /** The disks' use. The used bytes include deleted shards that await compaction. */
    public record Space(long liveBytes, long usedBytes, long fullDisks, int disks) {}

    public static final Endpoint<WindowRequest, Window> WINDOW =
            Endpoint.get(
                            "getHistoryWindow",
                            "/history/window",
                            "admin:GetHistory",
                            WindowRequest.class,
                            Window.class,
                            "Return the times that can be read and restored, in all buckets or in one.")
                    .with(Endpoint.Access.OWN);
    public static final Endpoint<DiffRequest, Diff> DIFF =
            Endpoint.get(
                            "getHistoryDiff",
                            "/history/diff",
                            "admin:GetHistory",
                            DiffRequest.class,
                            Diff.class,
                            "Return a page of the keys that differ between two times or two snapshots, or since one. Needs the permissions of an as-of listing, and admin:ListSnapshots for a snapshot.")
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
                            "Start or preview a restore to a time or a snapshot. Needs the permissions of a diff, and S3 permissions for each key. The result has the counts changed and skipped, and the first keys of each.")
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
                    "Return the disk use, which shows the progress of a trim.");

    private HistoryApi() {}
}
