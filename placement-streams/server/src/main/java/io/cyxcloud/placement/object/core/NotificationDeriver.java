package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.notification.EventType;
import io.cyxcloud.events.notification.NotificationRule;
import io.cyxcloud.events.notification.NotifiedAnnotation;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.CommitPart;
import io.cyxcloud.events.object.ObjectCommand.ExpireVersion;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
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
import io.cyxcloud.events.object.ReplicaOrigin;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.VersionName.NullVersion;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Derives S3 event notifications for a bucket's targets from object events. */
public final class NotificationDeriver {
    /**
     * The events of one command share its offset, so each offset reserves a range of sequencers.
     */
    private static final int SEQUENCERS_PER_OFFSET = 256;

    /**
     * A change to one version. {@code written} is set only if an object was written or
     * transitioned.
     */
    private record VersionChange(
            EventType type,
            VersionName version,
            @Nullable ObjectVersion written,
            @Nullable NotifiedAnnotation annotation) {
        VersionChange(EventType type, VersionName version, @Nullable ObjectVersion written) {
            this(type, version, written, null);
        }
    }

    /** A change to a multipart upload. {@code part} is null if it was aborted. */
    private record UploadChange(EventType type, UploadId upload, @Nullable UploadPart part) {}

    private NotificationDeriver() {}

    /**
     * Returns the notifications for the events of one command, in event order.
     *
     * @param before the state on which the command was decided
     * @param offset the command's offset in its partition
     * @param timeMs the partition's log time, Unix ms
     */
    public static List<ObjectNotification> derive(
            ObjectState before,
            ForKey command,
            List<ObjectEvent> events,
            long offset,
            long timeMs) {
        List<ObjectNotification> notifications = new ArrayList<>();
        for (int i = 0; i < events.size() && !before.notifications().rules().isEmpty(); i++) {
            UploadChange ofUpload = uploadChangeOf(command, events.get(i));
            if (ofUpload != null) {
                notifications.addAll(
                        ofUpload(
                                before,
                                command,
                                ofUpload,
                                offset * SEQUENCERS_PER_OFFSET + i,
                                timeMs));
            }
            VersionChange change = changeOf(before, command, events.get(i));
            if (change == null) {
                continue;
            }
            // MinIO's rules may overlap, but a target gets one message.
            Set<String> arns = new HashSet<>();
            for (NotificationRule rule : before.notifications().rules()) {
                EventType type = rule.match(change.type(), command.key());
                if (type != null && arns.add(rule.arn())) {
                    long sequencer = offset * SEQUENCERS_PER_OFFSET + i;
                    notifications.add(
                            notification(before, rule, type, command, change, sequencer, timeMs));
                }
            }
        }
        return notifications;
    }

    /** Returns the {@link ObjectNotification#HEADER} of a decided event, or null if it has none. */
    public static @Nullable String header(ObjectState before, ForKey command, ObjectEvent event) {
        VersionChange change =
                event instanceof AnnotationsChanged ? null : changeOf(before, command, event);
        if (change == null) {
            return null;
        }
        String version = versionId(before, command, change);
        return version == null ? change.type().text() : change.type().text() + " " + version;
    }

    private static @Nullable String versionId(
            ObjectState state, ForKey command, VersionChange change) {
        // A replica or an undeleted version has the id of its original.
        ReplicaOrigin original = ReplicationDecider.originOf(command);
        VersionName name = original == null ? change.version() : original.name();
        return state.rules().isVersioned() ? name.text() : null;
    }

    private static ObjectNotification notification(
            ObjectState state,
            NotificationRule rule,
            EventType type,
            ForKey command,
            VersionChange change,
            long sequencer,
            long timeMs) {
        ObjectVersion written = change.written();

        return new ObjectNotification(
                rule.target(),
                rule.id(),
                type,
                state.notifications().bucket(),
                state.notifications().owner(),
                command.key(),
                versionId(state, command, change),
                written == null ? null : written.sizeBytes(),
                written == null ? null : written.etag(),
                sequencer,
                timeMs,
                null,
                null,
                written != null && change.type() == EventType.LIFECYCLE_TRANSITION
                        ? written.attributes().storageClass()
                        : null,
                change.annotation(),
                command.origin(),
                rule.isMinio() ? Map.of() : null);
    }

    private static List<ObjectNotification> ofUpload(
            ObjectState before, ForKey command, UploadChange change, long sequencer, long timeMs) {
        String key = command.key();
        VersionName version = before.upload() == null ? null : before.upload().name();
        UploadPart part = change.part();
        return before.notifications().rules().stream()
                .filter(rule -> rule.covers(change.type(), key))
                .map(rule ->
                        new ObjectNotification(
                                rule.target(),
                                rule.id(),
                                change.type(),
                                before.notifications().bucket(),
                                before.notifications().owner(),
                                key,
                                version == null ? null : version.text(),
                                part == null ? null : part.sizeBytes(),
                                part == null ? null : part.etag(),
                                sequencer,
                                timeMs,
                                change.upload(),
                                part == null ? null : part.number(),
                                null,
                                null,
                                command.origin(),
                                rule.isMinio() ? Map.of() : null))
                .toList();
    }

    private static @Nullable UploadChange uploadChangeOf(ForKey command, ObjectEvent event) {
        if (event instanceof PartCommitted e) {
            boolean copied = command instanceof CommitPart commit && commit.copied();
            return new UploadChange(
                    copied ? EventType.MULTIPART_PART_COPIED : EventType.MULTIPART_PART_UPLOADED,
                    e.upload(),
                    e.part());
        }
        return event instanceof UploadAborted e
                ? new UploadChange(EventType.MULTIPART_ABORTED, e.upload(), null)
                : null;
    }

    private static @Nullable VersionChange changeOf(
            ObjectState before, ForKey command, ObjectEvent event) {
        boolean expired = command instanceof ExpireVersion;
        return switch (event) {
            case ObjectCommitted e -> new VersionChange(created(command), e.name(), e.version());
            case DeleteMarkerCreated e ->
                    new VersionChange(
                            expired
                                    ? EventType.LIFECYCLE_EXPIRATION_MARKER
                                    : EventType.OBJECT_REMOVED_MARKER,
                            name(e.nullVersion(), e.sequence(), e.version()),
                            null);
            case ObjectDeleted e ->
                    new VersionChange(
                            expired
                                    ? EventType.LIFECYCLE_EXPIRATION_DELETE
                                    : EventType.OBJECT_REMOVED_DELETE,
                            name(before, e.sequence(), e.version()),
                            null);
            case ObjectTagged e ->
                    new VersionChange(
                            e.tags().isEmpty()
                                    ? EventType.OBJECT_TAGGING_DELETE
                                    : EventType.OBJECT_TAGGING_PUT,
                            name(before, e.sequence(), e.version()),
                            null);
            case ObjectTransitioned e ->
                    before.find(new ExactVersion(e.sequence(), e.version()))
                                    instanceof ObjectRow row
                            ? new VersionChange(
                                    EventType.LIFECYCLE_TRANSITION,
                                    row.name(),
                                    row.version()
                                            .withAttributes(
                                                    old -> old.withStorageClass(e.storageClass())))
                            : null;
            // A copy with annotations is one event.
            case AnnotationsChanged e ->
                    command instanceof CommitObject ? null : annotated(before, e);
            case ObjectAclSet e ->
                    new VersionChange(
                            EventType.OBJECT_ACL_PUT,
                            name(before, e.sequence(), e.version()),
                            null);
            case ObjectRetentionSet e ->
                    new VersionChange(
                            EventType.OBJECT_RETENTION_PUT,
                            name(before, e.sequence(), e.version()),
                            null);
            case ObjectPurged
                            _, // Live versions that are purged have their own ObjectDeleted events.
                    ObjectLegalHoldSet _,
                    KeysRewrapped _,
                    EncryptionUpdated _,
                    DataRelocated _,
                    UploadStarted _,
                    PartCommitted _,
                    UploadCompleted _,
                    UploadAborted _,
                    BucketFenced _,
                    BucketUnfenced _,
                    CloneChanged _,
                    SharedSizeChanged _,
                    KeyClaimed _,
                    ReplicationRecorded _,
                    BucketRulesApplied _ ->
                    null;
        };
    }

    private static VersionChange annotated(ObjectState before, AnnotationsChanged event) {
        boolean isDeletion = event.written().isEmpty();
        Annotation one =
                isDeletion
                        ? before.annotations().rows().getFirst().annotation()
                        : event.written().getFirst();
        return new VersionChange(
                isDeletion ? EventType.OBJECT_ANNOTATION_DELETE : EventType.OBJECT_ANNOTATION_PUT,
                name(before, event.sequence(), event.version()),
                null,
                new NotifiedAnnotation(one.name(), one.sizeBytes(), one.etag()));
    }

    private static EventType created(ForKey command) {
        if (!(command instanceof CommitObject commit)) {
            return EventType.OBJECT_CREATED_UPLOAD;
        }
        return switch (commit.method()) {
            case PUT -> EventType.OBJECT_CREATED_PUT;
            case POST -> EventType.OBJECT_CREATED_POST;
            case COPY -> EventType.OBJECT_CREATED_COPY;
        };
    }

    private static VersionName name(boolean nullVersion, long sequence, VersionId id) {
        return nullVersion ? new NullVersion() : new ExactVersion(sequence, id);
    }

    /** Returns the name of a version that existed before the command. */
    private static VersionName name(ObjectState before, long sequence, VersionId id) {
        VersionName exact = new ExactVersion(sequence, id);
        VersionRow version = before.find(exact);
        return version == null ? exact : version.name();
    }
}
