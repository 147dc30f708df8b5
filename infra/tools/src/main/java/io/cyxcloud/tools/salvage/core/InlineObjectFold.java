package io.cyxcloud.tools.salvage.core;

import io.cyxcloud.events.bucket.BucketEvent.BucketCreated;
import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectEvent.BucketFenced;
import io.cyxcloud.events.object.ObjectEvent.BucketRulesApplied;
import io.cyxcloud.events.object.ObjectEvent.BucketUnfenced;
import io.cyxcloud.events.object.ObjectEvent.DataRelocated;
import io.cyxcloud.events.object.ObjectEvent.DeleteMarkerCreated;
import io.cyxcloud.events.object.ObjectEvent.KeysRewrapped;
import io.cyxcloud.events.object.ObjectEvent.ObjectAclSet;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectEvent.ObjectDeleted;
import io.cyxcloud.events.object.ObjectEvent.ObjectErased;
import io.cyxcloud.events.object.ObjectEvent.ObjectLegalHoldSet;
import io.cyxcloud.events.object.ObjectEvent.ObjectRetentionSet;
import io.cyxcloud.events.object.ObjectEvent.ObjectTagged;
import io.cyxcloud.events.object.ObjectEvent.PartCommitted;
import io.cyxcloud.events.object.ObjectEvent.UploadAborted;
import io.cyxcloud.events.object.ObjectEvent.UploadCompleted;
import io.cyxcloud.events.object.ObjectEvent.UploadStarted;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.state.ObjectRow;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.object.core.ObjectFold;
import io.cyxcloud.placement.object.core.ObjectState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Folds object events to find the versions that are stored inline in the log. Versions stored on
 * nodes are folded too, because they can replace inline ones. Not thread-safe.
 */
public final class InlineObjectFold {
    private record Name(BucketId bucket, String key) {}

    private final Map<BucketId, String> buckets = new HashMap<>();
    private final Map<Name, ObjectState> objects = new HashMap<>();
    private final Set<Bytes> inlineKeys = new HashSet<>();

    public void apply(BucketEvent event) {
        if (event instanceof BucketCreated created) {
            buckets.put(created.bucket(), created.name());
        }
    }

    /** Applies an event. The events of a key must arrive in log order. */
    public void apply(ObjectEvent event) {
        switch (event) {
            case ObjectCommitted committed -> {
                switch (committed.version().body()) {
                    case Inline inline -> inlineKeys.add(inline.key().wrapped());
                    case Packed restored -> inlineKeys.remove(restored.key().wrapped());
                    case Streamed _ -> {}
                }
                fold(committed.key(), withoutStreamedDetails(committed));
            }
            case DeleteMarkerCreated created -> fold(created.key(), created);
            case ObjectDeleted deleted -> fold(deleted.key(), deleted);
            case ObjectTagged tagged -> fold(tagged.key(), tagged);
            case ObjectErased _, ObjectRetentionSet _, ObjectLegalHoldSet _, ObjectAclSet _ -> {}
            case KeysRewrapped rewrapped -> fold(rewrapped.key(), rewrapped);
            case DataRelocated _ -> {} // The log still has the bytes.
            case UploadStarted _, PartCommitted _, UploadCompleted _, UploadAborted _ -> {}
            case BucketFenced _, BucketUnfenced _, BucketRulesApplied _ -> {}
        }
    }

    /**
     * Returns whether the body with this data key was last committed inline. If so, {@link
     * #versions} includes it unless it was deleted, and its copies in packs add nothing.
     */
    public boolean covers(WrappedKey key) {
        return inlineKeys.contains(key.wrapped());
    }

    private void fold(String key, ObjectEvent event) {
        objects.compute(
                new Name(event.bucket(), key),
                (_, before) -> {
                    ObjectState after =
                            ObjectFold.apply(before == null ? ObjectState.EMPTY : before, event);
                    return after.versions().isEmpty() ? null : after;
                });
    }

    /** Drops the details of a version stored on nodes, because its stream labels provide them. */
    private static ObjectCommitted withoutStreamedDetails(ObjectCommitted event) {
        ObjectVersion version = event.version();
        if (version.body() instanceof Inline) {
            return event;
        }
        return new ObjectCommitted(
                event.commandId(),
                event.bucket(),
                event.key(),
                new ObjectVersion(
                        version.id(),
                        0,
                        "",
                        version.modifiedMs(),
                        version.storageClass(),
                        Map.of(),
                        Map.of(),
                        Map.of(),
                        new Streamed(List.of())),
                event.fromUpload(),
                event.sequence(),
                event.nullVersion());
    }

    /** Returns the existing inline versions, oldest first within each key. */
    public List<FoundVersion> versions() {
        List<FoundVersion> versions = new ArrayList<>();
        objects.forEach((name, state) -> {
            String bucket = buckets.get(name.bucket());
            if (bucket == null) {
                throw new IllegalStateException(
                        "no BucketCreated event for bucket " + name.bucket());
            }
            long atMs = 0;
            for (var row : state.versions().reversed()) {
                // Keep the log order even if the gateways' clocks differ.
                atMs = Math.max(atMs, row.modifiedMs());
                if (row instanceof ObjectRow object && object.version().body() instanceof Inline) {
                    versions.add(found(bucket, name.key(), object.version(), atMs));
                }
            }
        });
        return versions;
    }

    private static FoundVersion found(String bucket, String key, ObjectVersion version, long atMs) {
        StreamOrigin origin = StreamOrigin.of(bucket, key, version);
        return new FoundVersion(origin, version.storageClass(), version.body(), atMs);
    }
}
