package io.cyxcloud.events.topic;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkComplete;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkDegraded;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkLost;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkReleased;
import io.cyxcloud.events.chunk.ChunkEvent.QuorumMissing;
import io.cyxcloud.events.chunk.ChunkEvent.QuorumSatisfied;
import io.cyxcloud.events.chunk.ChunkEvent.ShardsDraining;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.chunk.ShardEvent.ShardRetired;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.AnnotationsChanged;
import io.cyxcloud.events.object.ObjectEvent.BucketFenced;
import io.cyxcloud.events.object.ObjectEvent.BucketRulesApplied;
import io.cyxcloud.events.object.ObjectEvent.BucketUnfenced;
import io.cyxcloud.events.object.ObjectEvent.CloneChanged;
import io.cyxcloud.events.object.ObjectEvent.DataRelocated;
import io.cyxcloud.events.object.ObjectEvent.DeleteMarkerCreated;
import io.cyxcloud.events.object.ObjectEvent.EncryptionUpdated;
import io.cyxcloud.events.object.ObjectEvent.KeyClaimed;
import io.cyxcloud.events.object.ObjectEvent.KeysRewrapped;
import io.cyxcloud.events.object.ObjectEvent.ObjectAclSet;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectEvent.ObjectDeleted;
import io.cyxcloud.events.object.ObjectEvent.ObjectLegalHoldSet;
import io.cyxcloud.events.object.ObjectEvent.ObjectPurged;
import io.cyxcloud.events.object.ObjectEvent.ObjectRetentionSet;
import io.cyxcloud.events.object.ObjectEvent.ObjectTagged;
import io.cyxcloud.events.object.ObjectEvent.ObjectTransitioned;
import io.cyxcloud.events.object.ObjectEvent.PartCommitted;
import io.cyxcloud.events.object.ObjectEvent.ReplicationRecorded;
import io.cyxcloud.events.object.ObjectEvent.SharedSizeChanged;
import io.cyxcloud.events.object.ObjectEvent.UploadAborted;
import io.cyxcloud.events.object.ObjectEvent.UploadCompleted;
import io.cyxcloud.events.object.ObjectEvent.UploadStarted;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.UploadId;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Selects the events of one partition that still describe a version, an upload, a chunk or a shard.
 * Folding them gives the same state as folding all events. Not thread-safe.
 *
 * <p>An event writes one or two <i>slots</i>, such as a version or the tags of a version. It is
 * obsolete once a later event writes one of its slots, or the slot of its parent. A deletion writes
 * a slot too, but is never kept.
 *
 * <p>Call {@link #add} for all events and {@link #addRelated}, then {@link #keeps} for all events,
 * each in offset order. Events that an earlier compaction kept need not be added again.
 */
public final class Compaction {
    /** Maps a slot to the last offset that wrote it. The keys hold only ids and hashes. */
    public interface Offsets {
        /** Returns -1 for an unknown slot. */
        long get(byte[] slot);

        void put(byte[] slot, long offset);
    }

    private enum Kind {
        VERSION,
        NULL_VERSION,
        TAGS,
        ANNOTATIONS,
        RETENTION,
        LEGAL_HOLD,
        ACL,
        ENCRYPTION,
        LOCATION,
        STORAGE_CLASS,
        REPLICATION,
        UPLOAD,
        UPLOAD_END,
        PART,
        SHARED_SIZE,
        SHARD,
        RETIREMENT,
        PLACEMENT,
        HEALTH,
        LOSS,
        DRAIN
    }

    /**
     * The slots of an event.
     *
     * @param writes its own slot first
     * @param isState false for a deletion, and for an event that is only history
     */
    private record Effect(List<byte[]> writes, List<byte[]> parents, boolean isState) {
        static final Effect NONE = new Effect(List.of(), List.of(), false);

        static Effect sets(byte[] slot) {
            return new Effect(List.of(slot), List.of(), true);
        }

        static Effect sets(byte[] slot, byte[] parent) {
            return new Effect(List.of(slot), List.of(parent), true);
        }

        static Effect deletes(byte[] slot) {
            return new Effect(List.of(slot), List.of(), false);
        }
    }

    private static final long DELETED = Long.MAX_VALUE;

    private final Offsets offsets;

    /**
     * Starts a compaction.
     *
     * @param offsets an empty map
     */
    public Compaction(Offsets offsets) {
        this.offsets = offsets;
    }

    /** Records an event of the range that is compacted. */
    public void add(Object event, long offset) {
        effect(event).writes().forEach(slot -> offsets.put(slot, offset));
    }

    /**
     * Records an event of the other topic that describes this partition's chunks. A release ends a
     * placement, and is therefore kept for as long as the placement exists.
     *
     * @param event for placements, each event of the chunk events' baseline; for chunk events, each
     *     placement in the baseline, the archive and Kafka
     */
    public void addRelated(Object event) {
        if (event instanceof ChunkReleased released) {
            offsets.put(slot(Kind.PLACEMENT, released.chunk()), DELETED);
        } else if (event instanceof ChunkPlaced placed) {
            offsets.put(slot(Kind.PLACEMENT, placed.chunk()), 0);
        }
    }

    /** Returns whether an event belongs in the baseline. */
    public boolean keeps(Object event, long offset) {
        Effect effect = effect(event);
        if (!effect.isState() || isWrittenAfter(effect.parents(), offset)) {
            return false;
        }
        if (isWrittenAfter(effect.writes(), offset)) {
            // A null version can be replaced under another sequence. Its attributes must follow.
            byte[] own = effect.writes().getFirst();
            if (offsets.get(own) <= offset) {
                offsets.put(own, DELETED);
            }
            return false;
        }
        return !(event instanceof ChunkReleased released)
                || offsets.get(slot(Kind.PLACEMENT, released.chunk())) >= 0;
    }

    private boolean isWrittenAfter(List<byte[]> slots, long offset) {
        return slots.stream().anyMatch(slot -> offsets.get(slot) > offset);
    }

    private static Effect effect(Object event) {
        return switch (event) {
            case ObjectEvent of -> ofObject(of);
            case ShardEvent of -> ofShard(of);
            case ChunkEvent of -> ofChunk(of);
            case ChunkPlaced placed -> Effect.sets(slot(Kind.PLACEMENT, placed.chunk()));
            default -> Effect.NONE;
        };
    }

    private static Effect ofObject(ObjectEvent event) {
        BucketId bucket = event.bucket();
        return switch (event) {
            case ObjectCommitted e -> version(bucket, e.key(), e.sequence(), e.nullVersion());
            case DeleteMarkerCreated e -> version(bucket, e.key(), e.sequence(), e.nullVersion());
            case ObjectDeleted e ->
                    Effect.deletes(
                            slot(Kind.VERSION, RecordKeys.ofObject(bucket, e.key()), e.sequence()));
            case ObjectTagged e -> attribute(Kind.TAGS, bucket, e.key(), e.sequence());
            // The archive has only their sizes, and the last event has the total.
            case AnnotationsChanged e -> attribute(Kind.ANNOTATIONS, bucket, e.key(), e.sequence());
            case ObjectRetentionSet e -> attribute(Kind.RETENTION, bucket, e.key(), e.sequence());
            case ObjectLegalHoldSet e -> attribute(Kind.LEGAL_HOLD, bucket, e.key(), e.sequence());
            case ObjectAclSet e -> attribute(Kind.ACL, bucket, e.key(), e.sequence());
            case ObjectTransitioned e ->
                    attribute(Kind.STORAGE_CLASS, bucket, e.key(), e.sequence());
            case DataRelocated e ->
                    e.removed() || e.sequence() == Annotation.SEQUENCE
                            ? Effect.NONE
                            : attribute(Kind.LOCATION, bucket, e.key(), e.sequence());
            case ReplicationRecorded e ->
                    attribute(Kind.REPLICATION, bucket, e.key(), e.version().sequence());
            case EncryptionUpdated e -> attribute(Kind.ENCRYPTION, bucket, e.key(), e.sequence());
            case UploadStarted e ->
                    Effect.sets(
                            slot(Kind.UPLOAD, e.upload(), 0), slot(Kind.UPLOAD_END, e.upload(), 0));
            case PartCommitted e ->
                    Effect.sets(
                            slot(Kind.PART, e.upload(), e.part().number()),
                            slot(Kind.UPLOAD_END, e.upload(), 0));
            case UploadCompleted e -> Effect.deletes(slot(Kind.UPLOAD_END, e.upload(), 0));
            case UploadAborted e -> Effect.deletes(slot(Kind.UPLOAD_END, e.upload(), 0));
            case SharedSizeChanged e -> {
                byte[] own =
                        slot(Kind.SHARED_SIZE, RecordKeys.bytes(bucket.value()), e.partition());
                yield e.objectCount() == 0 && e.sizeBytes() == 0
                        ? Effect.deletes(own)
                        : Effect.sets(own);
            }
            // The archive has no data keys, and bucket events have the state of buckets.
            case KeysRewrapped _,
                    ObjectPurged _,
                    BucketFenced _,
                    BucketUnfenced _,
                    CloneChanged _,
                    KeyClaimed _,
                    BucketRulesApplied _ ->
                    Effect.NONE;
        };
    }

    private static Effect version(BucketId bucket, String key, long sequence, boolean isNull) {
        byte[] object = RecordKeys.ofObject(bucket, key);
        byte[] own = slot(Kind.VERSION, object, sequence);
        return isNull
                ? new Effect(List.of(own, slot(Kind.NULL_VERSION, object, 0)), List.of(), true)
                : Effect.sets(own);
    }

    private static Effect attribute(Kind kind, BucketId bucket, String key, long sequence) {
        byte[] object = RecordKeys.ofObject(bucket, key);
        return Effect.sets(slot(kind, object, sequence), slot(Kind.VERSION, object, sequence));
    }

    private static Effect ofShard(ShardEvent event) {
        byte[] chunk = slot(Kind.SHARD, event.shard().chunk());
        byte[] disk = RecordKeys.ofText(event.disk().value());
        byte[] copy = ByteBuffer.allocate(chunk.length + disk.length).put(chunk).put(disk).array();
        byte[] own = slot(Kind.SHARD, copy, event.shard().index());
        return switch (event) {
            case ShardStored _ -> Effect.sets(own);
            case ShardRetired _ ->
                    Effect.sets(slot(Kind.RETIREMENT, copy, event.shard().index()), own);
            case ShardMissing _, ShardCorrupt _, ShardDeleted _ -> Effect.deletes(own);
        };
    }

    private static Effect ofChunk(ChunkEvent event) {
        byte[] health = slot(Kind.HEALTH, event.chunk());
        return switch (event) {
            case QuorumSatisfied _,
                    ChunkComplete _,
                    ChunkDegraded _,
                    QuorumMissing _,
                    ChunkReleased _ ->
                    Effect.sets(health);
            case ChunkLost _ -> Effect.sets(slot(Kind.LOSS, event.chunk()), health);
            case ShardsDraining _ -> Effect.sets(slot(Kind.DRAIN, event.chunk()), health);
        };
    }

    private static byte[] slot(Kind kind, ChunkId chunk) {
        return slot(kind, RecordKeys.ofStream(chunk.stream()), chunk.index());
    }

    private static byte[] slot(Kind kind, UploadId upload, int number) {
        return slot(kind, RecordKeys.bytes(upload.value()), number);
    }

    @SuppressWarnings("EnumOrdinal") // Slots last for one compaction.
    private static byte[] slot(Kind kind, byte[] id, long number) {
        return ByteBuffer.allocate(1 + id.length + Long.BYTES)
                .put((byte) kind.ordinal())
                .put(id)
                .putLong(number)
                .array();
    }
}
