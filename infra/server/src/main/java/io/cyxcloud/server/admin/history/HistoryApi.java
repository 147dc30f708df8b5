package io.cyxcloud.server.admin.history;

import io.cyxcloud.server.admin.api.Endpoint;
import io.cyxcloud.server.admin.api.None;
import io.cyxcloud.server.admin.job.JobApi;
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

    /** Restores one key, or a prefix, or the whole bucket if both are absent. */
    public record RestoreRequest(
            String bucket,
            @Nullable String prefix,
            @Nullable String key,
            Long toMs,
            boolean dryRun) {}

    /** The action is restore, replace or delete. The detail is empty unless the key was skipped. */
    public record RestoreStep(String key, String action, String detail) {}

    /** Complete counts, and the first 500 changed and skipped keys. */
    public record RestoreResult(
            long changed,
            long skipped,
            List<RestoreStep> firstChanged,
            List<RestoreStep> firstSkipped) {}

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

    private HistoryApi() {}
}
