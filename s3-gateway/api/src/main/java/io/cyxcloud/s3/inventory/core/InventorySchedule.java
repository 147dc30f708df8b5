package io.cyxcloud.s3.inventory.core;

import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.bucket.BucketEvent.BucketConfigured;
import io.cyxcloud.events.bucket.BucketEvent.BucketCreated;
import io.cyxcloud.events.bucket.BucketEvent.BucketDeleted;
import io.cyxcloud.events.bucket.BucketEvent.BucketDeletionCancelled;
import io.cyxcloud.events.bucket.BucketEvent.BucketDeletionStarted;
import io.cyxcloud.events.bucket.BucketEvent.BucketRulesAnnounced;
import io.cyxcloud.events.bucket.BucketEvent.BucketRulesChanged;
import io.cyxcloud.events.bucket.BucketEvent.JobChanged;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.BucketId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which inventory reports are due, folded from bucket events. Buckets without inventory
 * configurations take no space. Not thread-safe.
 */
public final class InventorySchedule {
    /**
     * An inventory report to generate.
     *
     * @param bucket the bucket name
     * @param atMs the snapshot time in Unix ms
     */
    public record DueReport(
            BucketId id, String bucket, InventoryConfiguration configuration, long atMs) {}

    private record ConfigurationKey(BucketId bucket, String id) {}

    private record BucketEntry(String bucket, BucketInventories inventories) {}

    private final Map<BucketId, BucketEntry> byBucket = new HashMap<>();
    private final Map<ConfigurationKey, Long> lastFinishedMs = new HashMap<>();

    public void apply(BucketEvent event) {
        switch (event) {
            case BucketConfigured of when of.setting() == BucketSetting.INVENTORY -> {
                if (of.document() == null) {
                    removeBucket(of.bucket());
                } else {
                    BucketInventories now = BucketInventories.decode(of.document());
                    byBucket.put(of.bucket(), new BucketEntry(of.name(), now));
                }
            }
            case BucketDeleted deleted -> removeBucket(deleted.bucket());
            case BucketConfigured _,
                    BucketCreated _,
                    BucketDeletionStarted _,
                    BucketDeletionCancelled _,
                    BucketRulesAnnounced _,
                    JobChanged _,
                    BucketRulesChanged _ -> {}
        }
    }

    private void removeBucket(BucketId bucket) {
        byBucket.remove(bucket);
        lastFinishedMs.keySet().removeIf(key -> key.bucket().equals(bucket));
    }

    /** Returns the most overdue report, or null if none is due. */
    public @Nullable DueReport next(long nowMs) {
        Optional<DueReport> next =
                byBucket.entrySet().stream()
                        .flatMap(of ->
                                of.getValue().inventories().byId().values().stream()
                                        .filter(retained -> retained.configuration().enabled())
                                        .map(retained ->
                                                new DueReport(
                                                        of.getKey(),
                                                        of.getValue().bucket(),
                                                        retained.configuration(),
                                                        retained.dueMs(nowMs))))
                        .filter(due -> due.atMs() > lastFinishedMs.getOrDefault(key(due), -1L))
                        .min(Comparator.comparingLong(DueReport::atMs));
        return next.orElse(null);
    }

    /** Records that a report was generated or failed permanently. It is not returned again. */
    public void markFinished(DueReport due) {
        lastFinishedMs.put(key(due), due.atMs());
    }

    private static ConfigurationKey key(DueReport due) {
        return new ConfigurationKey(due.id(), due.configuration().id());
    }
}
