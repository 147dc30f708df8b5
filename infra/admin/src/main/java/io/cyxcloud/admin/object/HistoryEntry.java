package io.cyxcloud.admin.object;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.chunk.StreamEvent.PackReferenced;
import io.cyxcloud.events.chunk.StreamEvent.PackReleased;
import io.cyxcloud.events.log.LogPosition;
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
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.runtime.json.EventJson;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * An event in an object's history. Pure.
 *
 * @param atMs log time of the event, in Unix ms
 * @param redacted whether the event is from the archive, and lacks metadata or tags
 */
record HistoryEntry(
        Topic<?> topic, LogPosition position, long atMs, Object event, boolean redacted) {
    /** Returns the event in the format of {@code cyxcloud events --json}. */
    String json() {
        return EventJson.line(topic, position, atMs, event, redacted);
    }

    String text() {
        return Instant.ofEpochMilli(atMs)
                + "  "
                + (event instanceof ObjectEvent of ? describe(of) : fields(event))
                + (redacted ? "  (redacted)" : "");
    }

    /** Returns the streams that this event commits. */
    List<StreamId> streams() {
        return switch (event) {
            case ObjectCommitted committed -> streams(committed.version().body());
            case DataRelocated moved -> streams(moved.body());
            case PartCommitted(_, _, _, var part, _) -> streams(new Streamed(part.streams()));
            default -> List.of();
        };
    }

    /** Returns the version that this event writes, relocates, or adds to or removes from a pack. */
    Optional<VersionId> version() {
        return switch (event) {
            case ObjectCommitted committed -> Optional.of(committed.version().id());
            case DataRelocated moved -> Optional.of(moved.version());
            case PackReferenced referenced -> Optional.of(referenced.version().id());
            case PackReleased released -> Optional.of(released.version());
            default -> Optional.empty();
        };
    }

    private static List<StreamId> streams(ObjectBody body) {
        return switch (body) {
            case Inline _ -> List.of();
            case Packed packed -> List.of(packed.pack());
            case Streamed streamed ->
                    streamed.streams().stream().map(StreamManifest::stream).toList();
        };
    }

    private static String describe(ObjectEvent event) {
        return switch (event) {
            case ObjectCommitted of ->
                    "written: %s, etag %s, %s%s"
                            .formatted(
                                    Plural.of(of.version().sizeBytes(), "byte"),
                                    of.version().etag(),
                                    version(of.sequence(), of.version().id()),
                                    of.fromUpload() == null || of.nullVersion()
                                            ? ""
                                            : ", S3 version id " + of.name().text());
            case DeleteMarkerCreated of ->
                    "delete marker created: " + version(of.sequence(), of.version());
            case ObjectDeleted of -> "permanently deleted: " + version(of.sequence(), of.version());
            case ObjectPurged of ->
                    "purged by %s, including history: %s"
                            .formatted(
                                    of.requestedBy(),
                                    of.versions().stream()
                                            .map(id -> id.value().toString())
                                            .collect(Collectors.joining(", ")));
            case ObjectTagged of ->
                    "tagged " + of.tags() + ": " + version(of.sequence(), of.version());
            case ObjectRetentionSet of ->
                    "retention "
                            + EventJson.render(of.retention())
                            + ": "
                            + version(of.sequence(), of.version());
            case ObjectLegalHoldSet of ->
                    "legal hold "
                            + (of.legalHold() ? "on: " : "off: ")
                            + version(of.sequence(), of.version());
            case AnnotationsChanged of ->
                    "annotations: %d written, %d removed: %s"
                            .formatted(
                                    of.written().size(),
                                    of.removed().size(),
                                    version(of.sequence(), of.version()));
            case ObjectAclSet of -> "ACL changed: " + version(of.sequence(), of.version());
            case ObjectTransitioned of ->
                    "transitioned to %s: %s"
                            .formatted(of.storageClass(), version(of.sequence(), of.version()));
            case DataRelocated of ->
                    "data moved to %s: %s"
                            .formatted(
                                    of.body().firstStream(), version(of.sequence(), of.version()));
            case KeysRewrapped of -> "data keys rewrapped: " + version(of.sequence(), of.version());
            case EncryptionUpdated of ->
                    "encrypted with key %s: %s"
                            .formatted(
                                    of.encryption().name(), version(of.sequence(), of.version()));
            case UploadStarted of -> "upload started: " + of.upload();
            case PartCommitted of ->
                    String.format(
                            Locale.ROOT,
                            "part %d: %s, upload %s",
                            of.part().number(),
                            Plural.of(of.part().sizeBytes(), "byte"),
                            of.upload());
            case UploadCompleted of -> "upload completed: " + of.upload();
            case UploadAborted of -> "upload aborted: " + of.upload();
            case BucketFenced _,
                    BucketUnfenced _,
                    CloneChanged _,
                    SharedSizeChanged _,
                    KeyClaimed _,
                    ReplicationRecorded _,
                    BucketRulesApplied _ ->
                    fields(event);
        };
    }

    /** Formats an id that identifies the version exactly, even if its S3 version id is null. */
    private static String version(long sequence, VersionId id) {
        return sequence == Annotation.SEQUENCE
                ? "annotation " + id.value()
                : "version " + new ExactVersion(sequence, id).text();
    }

    private static String fields(Object event) {
        JsonNode fields = EventJson.render(event);
        if (fields instanceof ObjectNode object) {
            object.remove("type");
        }
        return event.getClass().getSimpleName() + " " + fields;
    }
}
