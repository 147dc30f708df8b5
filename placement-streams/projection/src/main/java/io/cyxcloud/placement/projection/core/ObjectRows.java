package io.cyxcloud.placement.projection.core;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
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
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.EventHold;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.VersionName.NullVersion;
import io.cyxcloud.placement.projection.core.Column.Cell;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Projects object versions and incomplete multipart uploads. Deleted versions have no row. */
final class ObjectRows {
    private ObjectRows() {}

    static void write(ObjectEvent event, RecordCoordinates at, RowChanges out) {
        if (event.bucket().equals(SystemBucket.ID)) {
            return;
        }
        switch (event) {
            case ObjectCommitted committed -> committed(committed, at, out);
            case DeleteMarkerCreated created -> markerCreated(created, out);
            case ObjectDeleted deleted ->
                    out.delete(
                            Tables.OBJECTS,
                            id(deleted.bucket(), deleted.key()),
                            Tables.SEQUENCE.is(deleted.sequence()));
            case ObjectTagged tagged ->
                    out.update(
                            Tables.OBJECTS,
                            id(tagged.bucket(), tagged.key()),
                            Tables.SEQUENCE.is(tagged.sequence()),
                            Tables.TAGS.is(known(tagged.tags(), at)));
            case ObjectRetentionSet retained ->
                    out.update(
                            Tables.OBJECTS,
                            id(retained.bucket(), retained.key()),
                            Tables.SEQUENCE.is(retained.sequence()),
                            Tables.RETAINED_UNTIL.is(until(retained.retention(), retained.atMs())),
                            Tables.EVENT_HOLD.is(isHeld(retained.retention())));
            case ObjectLegalHoldSet held ->
                    out.update(
                            Tables.OBJECTS,
                            id(held.bucket(), held.key()),
                            Tables.SEQUENCE.is(held.sequence()),
                            Tables.LEGAL_HOLD.is(held.legalHold()));
            case ObjectAclSet set ->
                    out.update(
                            Tables.OBJECTS,
                            id(set.bucket(), set.key()),
                            Tables.SEQUENCE.is(set.sequence()),
                            Tables.OWNER_ID.is(owner(set.acl())));
            case ObjectTransitioned moved ->
                    out.update(
                            Tables.OBJECTS,
                            id(moved.bucket(), moved.key()),
                            Tables.SEQUENCE.is(moved.sequence()),
                            Tables.STORAGE_CLASS.is(moved.storageClass()));
            case DataRelocated moved -> {
                if (!moved.removed() && moved.sequence() != Annotation.SEQUENCE) {
                    out.update(
                            Tables.OBJECTS,
                            id(moved.bucket(), moved.key()),
                            Tables.SEQUENCE.is(moved.sequence()),
                            Tables.STREAMS.is(streams(moved.body())));
                }
            }
            case ReplicationRecorded recorded -> {
                VersionName original = recorded.state().replicaOf();
                if (original != null) {
                    out.update(
                            Tables.OBJECTS,
                            id(recorded.bucket(), recorded.key()),
                            Tables.SEQUENCE.is(recorded.version().sequence()),
                            Tables.VERSION_ID.is(original.text()));
                }
            }
            case AnnotationsChanged changed ->
                    out.update(
                            Tables.OBJECTS,
                            id(changed.bucket(), changed.key()),
                            Tables.SEQUENCE.is(changed.sequence()),
                            Tables.ANNOTATION_BYTES.is(changed.totalBytes()));
            case SharedSizeChanged changed -> sharedSize(changed, out);
            case KeysRewrapped _, EncryptionUpdated _ -> {}
            case UploadStarted started ->
                    out.put(
                            Tables.UPLOADS,
                            Tables.UPLOAD_ID.is(started.upload().value()),
                            Tables.BUCKET_ID.is(started.bucket().value()),
                            Tables.KEY.is(started.key()),
                            Tables.STORAGE_CLASS.is(started.template().attributes().storageClass()),
                            Tables.STARTED_AT.is(started.atMs()));
            case PartCommitted committed ->
                    out.put(
                            Tables.UPLOAD_PARTS,
                            Tables.UPLOAD_ID.is(committed.upload().value()),
                            Tables.PART_NUMBER.is(committed.part().number()),
                            Tables.SIZE_BYTES.is(committed.part().sizeBytes()),
                            Tables.MODIFIED_AT.is(committed.part().modifiedMs()),
                            Tables.STREAMS.is(streams(new Streamed(committed.part().streams()))));
            case UploadCompleted completed -> deleteUpload(completed.upload(), out);
            case UploadAborted aborted -> deleteUpload(aborted.upload(), out);
            case ObjectPurged _,
                    BucketFenced _,
                    BucketUnfenced _,
                    CloneChanged _,
                    KeyClaimed _,
                    BucketRulesApplied _ -> {}
        }
    }

    private static void committed(ObjectCommitted event, RecordCoordinates at, RowChanges out) {
        ObjectVersion version = event.version();
        deletePreviousNullVersion(
                event.bucket(), event.key(), event.sequence(), event.nullVersion(), out);
        out.put(
                Tables.OBJECTS,
                id(event.bucket(), event.key()),
                Tables.SEQUENCE.is(event.sequence()),
                Tables.BUCKET_ID.is(event.bucket().value()),
                Tables.KEY.is(event.key()),
                Tables.VERSION_ID.is(event.name().text()),
                Tables.DELETE_MARKER.is(false),
                Tables.SIZE_BYTES.is(version.sizeBytes()),
                Tables.ETAG.is(version.etag()),
                Tables.MODIFIED_AT.is(version.modifiedMs()),
                Tables.STORAGE_CLASS.is(version.attributes().storageClass()),
                Tables.CONTENT_TYPE.is(version.attributes().headers().get("content-type")),
                Tables.OWNER_ID.is(owner(version.attributes().acl())),
                Tables.USER_METADATA.is(known(version.attributes().userMetadata(), at)),
                Tables.TAGS.is(known(version.attributes().tags(), at)),
                Tables.RETAINED_UNTIL.is(
                        until(version.attributes().retention(), version.modifiedMs())),
                Tables.EVENT_HOLD.is(isHeld(version.attributes().retention())),
                Tables.LEGAL_HOLD.is(version.attributes().legalHold()),
                Tables.STREAMS.is(streams(version.body())),
                Tables.PRINCIPAL.is(event.origin().principal()),
                Tables.SOURCE_ADDRESS.is(event.origin().sourceAddress()),
                Tables.REQUEST_ID.is(event.origin().requestId()));
    }

    private static void markerCreated(DeleteMarkerCreated event, RowChanges out) {
        deletePreviousNullVersion(
                event.bucket(), event.key(), event.sequence(), event.nullVersion(), out);
        out.put(
                Tables.OBJECTS,
                id(event.bucket(), event.key()),
                Tables.SEQUENCE.is(event.sequence()),
                Tables.BUCKET_ID.is(event.bucket().value()),
                Tables.KEY.is(event.key()),
                name(event.sequence(), event.version(), event.nullVersion()),
                Tables.DELETE_MARKER.is(true),
                Tables.SIZE_BYTES.is(0L),
                Tables.MODIFIED_AT.is(event.atMs()),
                Tables.PRINCIPAL.is(event.origin().principal()),
                Tables.SOURCE_ADDRESS.is(event.origin().sourceAddress()),
                Tables.REQUEST_ID.is(event.origin().requestId()));
    }

    /**
     * Deletes the key's previous null version, since a key has only one. In a never-versioned
     * bucket its sequence is always 0, so the new row overwrites it.
     */
    private static void deletePreviousNullVersion(
            BucketId bucket, String key, long sequence, boolean nullVersion, RowChanges out) {
        if (nullVersion && sequence > 0) {
            out.clear(Tables.OBJECTS, id(bucket, key), Tables.VERSION_ID.is(NullVersion.NULL_TEXT));
        }
    }

    private static void sharedSize(SharedSizeChanged event, RowChanges out) {
        Cell bucket = Tables.BUCKET_ID.is(event.bucket().value());
        Cell partition = Tables.LOG_PARTITION.is(event.partition());
        if (event.objectCount() == 0 && event.sizeBytes() == 0) {
            out.delete(Tables.SHARED_SIZES, bucket, partition);
        } else {
            out.put(
                    Tables.SHARED_SIZES,
                    bucket,
                    partition,
                    Tables.OBJECT_COUNT.is(event.objectCount()),
                    Tables.SIZE_BYTES.is(event.sizeBytes()));
        }
    }

    private static void deleteUpload(UploadId upload, RowChanges out) {
        out.clear(Tables.UPLOAD_PARTS, Tables.UPLOAD_ID.is(upload.value()));
        out.delete(Tables.UPLOADS, Tables.UPLOAD_ID.is(upload.value()));
    }

    private static Cell id(BucketId bucket, String key) {
        ByteBuffer hash = ByteBuffer.wrap(RecordKeys.ofObject(bucket, key));
        return Tables.OBJECT_ID.is(new UUID(hash.getLong(), hash.getLong()));
    }

    private static Cell name(long sequence, VersionId id, boolean nullVersion) {
        return Tables.VERSION_ID.is(
                nullVersion ? NullVersion.NULL_TEXT : new ExactVersion(sequence, id).text());
    }

    private static List<UUID> streams(ObjectBody body) {
        return switch (body) {
            case Inline _ -> List.of();
            case Packed packed -> List.of(packed.pack().value());
            case Streamed streamed ->
                    streamed.streams().stream()
                            .map(stream -> stream.stream().value())
                            .distinct()
                            .toList();
        };
    }

    /** A redacted map is unknown, which is not the same as empty. */
    private static @Nullable Map<String, String> known(
            Map<String, String> map, RecordCoordinates at) {
        return at.redacted() ? null : map;
    }

    private static @Nullable String owner(@Nullable Acl acl) {
        return acl == null ? null : acl.owner();
    }

    private static @Nullable Long until(@Nullable Retention retention, long atMs) {
        return retention == null ? null : retention.untilMsAt(atMs);
    }

    private static boolean isHeld(@Nullable Retention retention) {
        return retention != null && retention.eventHold() == EventHold.ON;
    }
}
