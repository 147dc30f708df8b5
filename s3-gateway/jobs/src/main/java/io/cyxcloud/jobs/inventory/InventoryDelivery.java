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
import io.cyxcloud.s3.protocol.core.S3Error;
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
 * A new owner tries the later reports again, and the writer skips those that exist. A report that
 * fails holds that time back, but not the other reports.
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
        List<DueReport> due = due(fenced, doneMs, nowMs);
        finished.retainAll(Set.copyOf(due));
        long count = 0;
        String failure = "";
        for (DueReport report : due) {
            if (finished.contains(report) || Thread.currentThread().isInterrupted()) {
                continue;
            }
            try {
                count += write(fenced, report, nowMs) ? 1 : 0;
                finished.add(report);
            } catch (IOException | RuntimeException e) {
                failure = "%s: %s".formatted(label(report), e);
                LOG.warn("writing inventory reports failed; retrying: {}", failure);
            }
        }
        long endMs =
                due.stream()
                        .filter(report -> !finished.contains(report))
                        .mapToLong(report -> report.atMs() - 1)
                        .reduce(nowMs - SETTLE.toMillis(), Math::min);
        long settledMs =
                due.stream()
                        .mapToLong(DueReport::atMs)
                        .filter(atMs -> atMs <= endMs)
                        .max()
                        .orElse(doneMs);
        return new BuiltInJob.Outcome(count, settledMs, !failure.isEmpty(), failure);
    }

    /** Returns false if the report is skipped for good, and throws if it must be tried again. */
    private boolean write(Metadata metadata, DueReport due, long nowMs) throws IOException {
        // The configuration may have been deleted while the earlier reports were written.
        if (!latest(metadata, due.id(), due.bucket(), nowMs).contains(due)) {
            return false;
        }
        try {
            writer.write(metadata, due);
            return true;
        } catch (S3Exception | OutOfHistoryException e) {
            if (e instanceof S3Exception rejected
                    && (rejected.error().isTransient()
                            || rejected.error() == S3Error.QUOTA_EXCEEDED)) {
                throw e;
            }
            LOG.warn(
                    "skipping inventory {} as of {}: {}",
                    label(due),
                    Instant.ofEpochMilli(due.atMs()),
                    e.getMessage());
            return false;
        }
    }

    private static String label(DueReport due) {
        return "report %s of %s".formatted(due.configuration().id(), due.bucket());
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
