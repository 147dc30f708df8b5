package io.cyxcloud.placement.bucket;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.placement.api.query.MetadataQuery.FindJobs;
import io.cyxcloud.placement.api.query.MetadataResponse.JobsResponse;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** Stores jobs. Written by the task's thread; read like {@link Rows}. */
record JobTable(Rows rows) {
    private static final AvroCodec<JobRow> JOB = AvroCodec.strict(JobRow.class);
    private static final int PAGE_BYTES_MAX = 1 << 20;

    @Nullable JobRow find(String id) {
        return rows.find(JOB, BucketKeys.job(id));
    }

    JobsResponse page(FindJobs query) {
        Function<String, Bytes> keyOf =
                query.runningOnly() ? BucketKeys::runningJob : BucketKeys::job;
        List<JobRow> found = new ArrayList<>();
        int[] sizeBytes = {0};
        BooleanSupplier isFull =
                () -> found.size() >= query.countMax() || sizeBytes[0] >= PAGE_BYTES_MAX;
        Bytes first = keyOf.apply(query.prefix());
        rows.scan(
                BucketIndex.from(first, keyOf.apply(query.after())),
                StoreKeys.after(first),
                (key, _) -> {
                    byte[] row = rows.findBytes(BucketKeys.job(idOf(key)));
                    if (row != null) {
                        found.add(JOB.decode(row));
                        sizeBytes[0] += row.length;
                    }
                    return !isFull.getAsBoolean();
                });
        return new JobsResponse(found, isFull.getAsBoolean());
    }

    /** Stores a job, or removes it if it is null. */
    void store(String id, @Nullable JobRow job) {
        if (job == null) {
            rows.drop(BucketKeys.job(id));
        } else {
            rows.put(JOB, BucketKeys.job(id), job);
        }
        if (job != null && job.state() == JobState.RUNNING) {
            rows.mark(BucketKeys.runningJob(id));
        } else {
            rows.drop(BucketKeys.runningJob(id));
        }
    }

    /** Removes the jobs of a bucket. Returns the kinds of the unfinished ones, except restores. */
    List<JobKind> dropAll(String bucket) {
        List<JobKind> unfinished = new ArrayList<>();
        List<String> ids = new ArrayList<>();
        for (JobKind kind : JobKind.values()) {
            ids.add(kind.id(bucket));
            Bytes prefix = BucketKeys.job(kind.id(bucket) + "/");
            rows.scan(prefix, StoreKeys.after(prefix), (key, _) -> ids.add(idOf(key)));
        }
        for (String id : ids) {
            JobRow job = find(id);
            if (job != null && job.spec().bucketName().equals(bucket)) {
                store(id, null);
                if (!job.state().hasEnded()
                        && job.spec().kind() != JobKind.RESTORE
                        && !job.spec().isShare()) {
                    unfinished.add(job.spec().kind());
                }
            }
        }
        return unfinished;
    }

    private static String idOf(Bytes key) {
        return new String(key.get(), 1, key.get().length - 1, StandardCharsets.UTF_8);
    }
}
