package io.cyxcloud.billing.usage.core;

import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.bucket.BucketEvent.BucketCreated;
import io.cyxcloud.events.bucket.BucketEvent.BucketDeleted;
import io.cyxcloud.events.bucket.BucketEvent.BucketUndeleted;
import io.cyxcloud.events.value.BucketId;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Tracks the owner and lifetime of every bucket. Not thread-safe. */
public final class BucketOwnership {
    private record OwnedBucket(String owner, Presence presence) {}

    private final Map<BucketId, OwnedBucket> byId = new HashMap<>();
    private final Map<String, NavigableMap<Long, BucketId>> byName = new HashMap<>();

    /** Applies the next event in log order. */
    public void apply(BucketEvent event, long atMs) {
        switch (event) {
            case BucketCreated created -> {
                byId.put(created.bucket(), new OwnedBucket(created.owner(), new Presence()));
                byName.computeIfAbsent(created.name(), _ -> new TreeMap<>())
                        .put(atMs, created.bucket());
            }
            case BucketDeleted deleted -> presence(deleted.bucket()).set(atMs, false);
            case BucketUndeleted undeleted -> {
                if (!byId.containsKey(undeleted.bucket())) { // Its creation precedes the baseline.
                    byId.put(
                            undeleted.bucket(), new OwnedBucket(undeleted.owner(), new Presence()));
                    presence(undeleted.bucket()).set(0, false);
                }
                presence(undeleted.bucket()).set(atMs, true);
                byName.computeIfAbsent(undeleted.name(), _ -> new TreeMap<>())
                        .put(atMs, undeleted.bucket());
            }
            default -> {} // Other events do not affect billing.
        }
    }

    /**
     * Returns the last bucket that got this name by the given time, even if it has been deleted.
     */
    Optional<BucketId> find(String name, long atMs) {
        return Optional.ofNullable(byName.get(name))
                .map(byCreationTime -> byCreationTime.floorEntry(atMs))
                .map(Map.Entry::getValue);
    }

    Optional<String> owner(BucketId bucket) {
        return Optional.ofNullable(byId.get(bucket)).map(OwnedBucket::owner);
    }

    /** Returns a bucket's lifetime. An unknown bucket counts as always present. */
    Presence presence(BucketId bucket) {
        OwnedBucket known = byId.get(bucket);
        return known == null ? new Presence() : known.presence();
    }
}
