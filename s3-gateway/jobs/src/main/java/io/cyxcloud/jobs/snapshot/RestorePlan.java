package io.cyxcloud.jobs.snapshot;

import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.restore.Point;
import io.cyxcloud.placement.restore.PointInTimeRestore;
import io.cyxcloud.placement.restore.Restore;
import io.cyxcloud.placement.restore.Undeletion;
import io.cyxcloud.s3.quota.QuotaEnforcer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a restore.
 *
 * @param to ignored by an undelete
 * @param key the only key to restore; null for all that have the prefix
 * @param startMs the end of each partition's history at the request; later changes are left alone
 * @param printsSteps whether the job's output has every change
 * @param deletions the deletions to undo; null unless this is an undelete
 */
public record RestorePlan(
        Point to,
        String prefix,
        @Nullable String key,
        RequestOrigin origin,
        List<Long> startMs,
        boolean printsSteps,
        Undeletion.@Nullable Scope deletions) {
    /** Returns whether an unfinished restore reads a snapshot. */
    public static boolean needs(Metadata metadata, String bucket, BucketId snapshot) {
        return new JobStore(metadata)
                .list(JobKind.RESTORE.id(bucket) + "/")
                .filter(job -> !job.state().hasEnded())
                .map(job -> Json.parse(job.spec().parameters(), RestorePlan.class))
                .anyMatch(plan -> plan.to().equals(Point.of(snapshot)));
    }

    /** Prepares the restore, and throws as its constructor does. */
    public Restore open(Metadata metadata, BucketRow bucket, QuotaEnforcer quotas) {
        // A dry run stores nothing, so reloading the usage would forget its earlier batches.
        Map<BucketId, PointInTimeRestore.Quotas> planned = new ConcurrentHashMap<>();
        Supplier<PointInTimeRestore.Quotas> load = () -> quotas.startBatch(bucket)::apply;
        PointInTimeRestore.Batches batches =
                (dryRun, batch) ->
                        dryRun
                                ? batch.apply(
                                        planned.computeIfAbsent(bucket.bucket(), _ -> load.get()))
                                : quotas.inTurn(bucket, () -> batch.apply(load.get()));
        return deletions == null
                ? new PointInTimeRestore(
                        metadata, bucket, to, startMs, origin, UUID::randomUUID, batches)
                : new Undeletion(
                        metadata, bucket, deletions, startMs, origin, UUID::randomUUID, batches);
    }
}
