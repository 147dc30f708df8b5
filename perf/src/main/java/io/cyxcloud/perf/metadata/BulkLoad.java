package io.cyxcloud.perf.metadata;

import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.query.ListQuery;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.context.ProcessContext;
import java.nio.file.Path;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import picocli.CommandLine;

/**
 * Fills a running cluster's metadata by appending commits to its log, which is about ten times as
 * fast as uploading.
 */
public final class BulkLoad {
    private static final long BATCH_COUNT = 100_000;

    private BulkLoad() {}

    /**
     * Adds objects to a bucket, and returns once they are all listed. The objects have rows in the
     * object and chunk stores, but no shards.
     *
     * @param data the cluster's data directory
     * @param progress receives the number of objects added so far
     */
    public static void run(Path data, String bucketName, long count, LongConsumer progress)
            throws InterruptedException {
        run(data, bucketName, count, progress, (_, bucket) -> new BenchObjects(bucket)::commit);
    }

    /** Appends the commits of a generator, which is created once the bucket is known. */
    static void run(
            Path data,
            String bucketName,
            long count,
            LongConsumer progress,
            BiFunction<Metadata, BucketId, LongFunction<CommitObject>> generator)
            throws InterruptedException {
        CyxConfig config =
                CommandLine.populateCommand(new BrokerOptions(), "--data", data.toString())
                        .loadWithConfiguredWait();
        try (ProcessContext context = ProcessContext.connect(config, false, _ -> {})) {
            Metadata metadata = context.metadata(config);
            BucketId bucket =
                    metadata.bucket(bucketName)
                            .orElseThrow(() ->
                                    new IllegalArgumentException(
                                            "bucket " + bucketName + " does not exist"))
                            .bucket();
            LongFunction<CommitObject> commits = generator.apply(metadata, bucket);
            ListQuery everywhere = new ListQuery(bucket, "", "", "", 1);
            for (long from = 0; from < count; from += BATCH_COUNT) {
                long end = Math.min(count, from + BATCH_COUNT);
                BenchObjects.append(context.backgroundLog(), from, end, commits);
                // A listing waits until every partition has folded all earlier commands.
                MetadataCluster.awaitResponse(() -> metadata.list(everywhere));
                progress.accept(end);
            }
        }
    }
}
