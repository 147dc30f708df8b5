package io.cyxcloud.jobs.inventory;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.jobs.engine.BuiltInJob;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.OutOfHistoryException;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.s3.inventory.core.BucketInventories;
import io.cyxcloud.s3.inventory.core.InventorySchedule;
import io.cyxcloud.s3.inventory.core.InventorySchedule.DueReport;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the inventory reports that are due, oldest first. The job stores one time for all buckets.
 * A new owner tries the later reports again, and the writer skips those that exist.
 */
public final class InventoryDelivery implements BuiltInJob.Task {
    private static final Logger LOG = LoggerFactory.getLogger(InventoryDelivery.class);

    /**
     * A first report has the time of its PUT on the gateway's clock. The stored time stays this far
     * behind, so that it does not pass a configuration that is still being committed.
     */
    private static final Duration SETTLE = Duration.ofMinutes(5);

    /** Writes as {@link io.cyxcloud.s3.inventory.InventoryWriter} does, through a given client. */
    public interface Writer {
        void write(Metadata metadata, DueReport report) throws IOException;
    }

    private final Writer writer;

    /** The reports after the stored time that this worker has written or skipped. */
    private final Set<DueReport> finished = new HashSet<>();

    public InventoryDelivery(Writer writer) {
        this.writer = writer;
    }

    @Override
    public boolean hasWork(Metadata metadata, long doneMs) {
        return !due(metadata, doneMs, metadata.logMs()).isEmpty();
    }

    @Override
    public BuiltInJob.Outcome run(Metadata fenced, long doneMs) {
        long nowMs = fenced.logMs();
        long count = 0;
        try {
            List<DueReport> due = due(fenced, doneMs, nowMs);
            finished.retainAll(Set.copyOf(due));
            for (DueReport report : due) {
                // The configuration may have been deleted while the earlier reports were written.
                if (!finished.contains(report)
                        && latest(fenced, report.id(), report.bucket(), nowMs).contains(report)) {
                    write(fenced, report);
                    finished.add(report);
                    count++;
                }
            }
            long settledMs =
                    due.stream()
                            .mapToLong(DueReport::atMs)
                            .filter(atMs -> atMs <= nowMs - SETTLE.toMillis())
                            .max()
                            .orElse(doneMs);
            return new BuiltInJob.Outcome(count, settledMs, false, "");
        } catch (IOException | RuntimeException e) {
            LOG.warn("writing inventory reports failed; retrying: {}", e.toString());
            return new BuiltInJob.Outcome(count, doneMs, true, e.toString());
        }
    }

    private void write(Metadata metadata, DueReport due) throws IOException {
        try {
            writer.write(metadata, due);
        } catch (S3Exception | OutOfHistoryException e) {
            LOG.warn(
                    "skipping inventory report {} of {} as of {}: {}",
                    due.configuration().id(),
                    due.bucket(),
                    Instant.ofEpochMilli(due.atMs()),
                    e.getMessage());
        }
    }

    /** A stored time in the future came from a wrong clock, and proves nothing. */
    private static List<DueReport> due(Metadata metadata, long doneMs, long nowMs) {
        return metadata.bucketPages(
                        new FindBuckets(
                                "", "", null, FindBuckets.COUNT_MAX, InventorySchedule.INDEX_KEY))
                .flatMap(List::stream)
                .flatMap(row -> latest(metadata, row.bucket(), row.name(), nowMs).stream())
                .filter(report -> report.atMs() > doneMs || doneMs > nowMs)
                .sorted(Comparator.comparingLong(DueReport::atMs))
                .toList();
    }

    private static List<DueReport> latest(
            Metadata metadata, BucketId id, String bucket, long nowMs) {
        return metadata.setting(bucket, BucketSetting.INVENTORY)
                .map(row -> BucketInventories.decode(row.document()))
                .map(all -> InventorySchedule.latest(id, bucket, all, nowMs))
                .orElse(List.of());
    }
}
