package io.cyxcloud.perf.metadata;

import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.perf.cluster.BenchCluster;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import java.nio.file.Path;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;

/**
 * Fills a running cluster's metadata by appending commits to its log, which is about ten times as
 * fast as uploading.
 */
final class BulkLoad {
    private static final long BATCH_COUNT = 100_000;

    /** Ten minutes in total. A slow machine needs five to fold a million commits. */
    private static final int CALLS_MAX = 60;

    private BulkLoad() {}

    /**
     * Adds objects to a bucket, and returns once they are all listed.
     *
     * @param data a disk of the server
     * @param progress receives the number of objects added so far
     * @param generator creates the commits once the bucket is known
     */
    static void run(
            Path data,
            String bucketName,
            long count,
            LongConsumer progress,
            BiFunction<Metadata, BucketId, LongFunction<CommitObject>> generator)
            throws InterruptedException {
        CyxConfig config = BenchCluster.operatorOf(data);
        try (ProcessContext context = ProcessContext.connect(config, false, _ -> {})) {
            Metadata metadata = context.metadata(config);
            BucketId bucket =
                    metadata.bucket(bucketName)
                            .orElseThrow(() ->
                                    new IllegalArgumentException(
                                            "bucket " + bucketName + " does not exist"))
                            .bucket();
            LongFunction<CommitObject> commits = generator.apply(metadata, bucket);
            for (long from = 0; from < count; from += BATCH_COUNT) {
                long end = Math.min(count, from + BATCH_COUNT);
                BenchObjects.append(context.backgroundLog(), from, end, commits);
                awaitFolded(metadata, bucket);
                progress.accept(end);
            }
        }
    }

    /** Repeats a listing, which waits until every partition has folded all earlier commands. */
    static void awaitFolded(Metadata metadata, BucketId bucket) {
        for (int attempt = 1; ; attempt++) {
            try {
                var _ = metadata.list(new ListQuery(bucket, "", "", "", 1));
                return;
            } catch (MetadataUnavailableException e) {
                if (attempt == CALLS_MAX) {
                    throw e;
                }
            }
        }
    }
}
