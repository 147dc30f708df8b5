package io.cyxcloud.s3.core.inventory;

import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.bucket.BucketEvent.BucketConfigured;
import io.cyxcloud.events.bucket.BucketEvent.BucketCreated;
import io.cyxcloud.events.bucket.BucketEvent.BucketDeleted;
import io.cyxcloud.events.bucket.BucketEvent.BucketDeletionBegun;
import io.cyxcloud.events.bucket.BucketEvent.BucketDeletionCancelled;
import io.cyxcloud.events.bucket.BucketEvent.BucketRulesAnnounced;
import io.cyxcloud.events.bucket.BucketEvent.BucketRulesChanged;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.BucketId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which inventory reports are due, folded from bucket events. Buckets without inventory configurations take no space. Not thread-safe.
 */
public final class WantedInventories {
    /**
 * An inventory report to generate.
 * @param bucket the bucket name
 * @param atMs the snapshot time in Unix ms
 */
    public record Due(
            BucketId id, String bucket, InventoryConfiguration configuration, long atMs) {}

    private record Place(BucketId bucket, String id) {}

    private record Wanted(String bucket, BucketInventories inventories) {}

    private final Map<BucketId, Wanted> wanted = new HashMap<>();
    private final Map<Place, Long> endedMs = new HashMap<>();

    public void apply(BucketEvent event) {
        switch (event) {
            case BucketConfigured of when of.setting() == BucketSetting.INVENTORY -> {
                if (of.document() == null) {
                    forget(of.bucket());
                } else {
                    BucketInventories now = BucketInventories.read(of.document());
                    wanted.put(of.bucket(), new Wanted(of.name(), now));
                }
            }
            case BucketDeleted deleted -> forget(deleted.bucket());
            case BucketConfigured _,
                    BucketCreated _,
                    BucketDeletionBegun _,
                    BucketDeletionCancelled _,
                    BucketRulesAnnounced _,
                    BucketRulesChanged _ -> {}
        }
    }

    private void forget(BucketId bucket) {
        wanted.remove(bucket);
        endedMs.keySet().removeIf(place -> place.bucket().equals(bucket));
    }

    /**
 * Returns the most overdue report, or null if none is due.
 */
    public @Nullable Due next(long nowMs) {
        Optional<Due> next =
                wanted.entrySet().stream()
                        .flatMap(of ->
                                of.getValue().inventories().byId().values().stream()
                                        .filter(kept -> kept.configuration().enabled())
                                        .map(kept ->
                                                new Due(
                                                        of.getKey(),
                                                        of.getValue().bucket(),
                                                        kept.configuration(),
                                                        kept.dueMs(nowMs))))
                        .filter(due -> due.atMs() > endedMs.getOrDefault(place(due), -1L))
                        .min(Comparator.comparingLong(Due::atMs));
        return next.orElse(null);
    }

    /**
 * Records that a report was generated or failed permanently. It is not returned again.
 */
    public void end(Due due) {
        endedMs.put(place(due), due.atMs());
    }

    private static Place place(Due due) {
        return new Place(due.id(), due.configuration().id());
    }
}
