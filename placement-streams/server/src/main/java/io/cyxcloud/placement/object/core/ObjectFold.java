package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.notification.BucketNotifications;
import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.AttributePath;
import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectAttributes;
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
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CurrentAtTarget;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.ReplicationStatus;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.placement.api.row.MarkerRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.UploadRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.row.FenceRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Folds object events into rows. Completing or aborting an upload removes all of its parts,
 * including those not loaded into the given state. A row that is in the state before an event but
 * not after it is permanently deleted.
 */
public final class ObjectFold {
    private ObjectFold() {}

    public static ObjectState apply(ObjectState state, ObjectEvent event) {
        ObjectState after = markCurrent(state, markChanged(applyToRows(state, event), event));
        return state.writeCount() > 0 && !Objects.equals(currentId(state), currentId(after))
                ? after.withWriteCount(state.writeCount() + 1)
                : after;
    }

    private static @Nullable VersionId currentId(ObjectState state) {
        VersionRow newest = state.newest();
        return newest == null ? null : newest.id();
    }

    private static ObjectState applyToRows(ObjectState state, ObjectEvent event) {
        return switch (event) {
            case ObjectCommitted committed -> withoutOrphans(state, committed(state, committed));
            case DeleteMarkerCreated created ->
                    withoutOrphans(state, markerCreated(state, created));
            case ObjectDeleted deleted ->
                    withoutOrphans(
                            state, removeVersion(state, deleted.version(), deleted.sequence()));
            case AnnotationsChanged changed -> annotationsChanged(state, changed);
            case ObjectPurged purged ->
                    state.withHistory(
                            state.history().without(Set.copyOf(purged.versions()), purged.atMs()));
            case ObjectTagged tagged ->
                    updateVersion(
                            state,
                            tagged.version(),
                            tagged.sequence(),
                            version -> version.withAttributes(old -> old.withTags(tagged.tags())));
            case ObjectRetentionSet retained ->
                    updateVersion(
                            state,
                            retained.version(),
                            retained.sequence(),
                            version ->
                                    version.withAttributes(
                                            old -> old.withRetention(retained.retention())));
            case ObjectLegalHoldSet held ->
                    updateVersion(
                            state,
                            held.version(),
                            held.sequence(),
                            version ->
                                    version.withAttributes(
                                            old -> old.withLegalHold(held.legalHold())));
            case ObjectAclSet set ->
                    updateVersion(
                            state,
                            set.version(),
                            set.sequence(),
                            version -> version.withAttributes(old -> old.withAcl(set.acl())));
            case DataRelocated moved when moved.removed() ->
                    state.withHistory(state.history().withBody(moved.version(), moved.body()));
            case DataRelocated moved ->
                    updateVersion(
                            state,
                            moved.version(),
                            moved.sequence(),
                            version -> version.withBody(moved.body()));
            case ObjectTransitioned moved ->
                    updateVersion(
                            state,
                            moved.version(),
                            moved.sequence(),
                            version -> transitioned(version, moved.storageClass()));
            case KeysRewrapped rewrapped ->
                    updateVersion(
                            state,
                            rewrapped.version(),
                            rewrapped.sequence(),
                            version ->
                                    version.withBody(
                                            version.body().withRewrapped(rewrapped.keys())));
            case EncryptionUpdated updated -> encryptionUpdated(state, updated);
            case UploadStarted started -> uploadStarted(state, started);
            case PartCommitted committed -> {
                if (state.upload() == null) {
                    throw new IllegalStateException("part committed for an unknown upload");
                }
                SortedMap<Integer, UploadPart> parts = new TreeMap<>(state.parts());
                parts.put(committed.part().number(), committed.part());
                int sliceBytes = state.upload().sliceBytes() + SliceBudget.cost(committed.part());
                yield state.withUpload(state.upload().withSliceBytes(sliceBytes), parts);
            }
            case UploadCompleted completed -> uploadCompleted(state, completed);
            case UploadAborted _ -> state.withUpload(null, new TreeMap<>());
            case BucketFenced encrypted -> state.withFence(new FenceRow(encrypted.deletion()));
            // They have tables of their own.
            case CloneChanged _, SharedSizeChanged _, KeyClaimed _ -> state;
            case ReplicationRecorded recorded ->
                    updateReplication(state, recorded.version().sequence(), _ -> recorded.state());
            case BucketUnfenced _ -> state.withFence(null);
            case BucketRulesApplied applied ->
                    state.withRules(
                            applied.rules(),
                            applied.lifecycle() == null ? Lifecycle.NONE : applied.lifecycle(),
                            applied.notifications() == null
                                    ? BucketNotifications.NONE
                                    : applied.notifications());
        };
    }

    public static ObjectState apply(ObjectState state, Iterable<? extends ObjectEvent> events) {
        ObjectState after = state;
        for (ObjectEvent event : events) {
            after = apply(after, event);
        }
        return after;
    }

    private static ObjectVersion transitioned(ObjectVersion version, String storageClass) {
        ObjectAttributes target = ObjectAttributes.DEFAULT.withStorageClass(storageClass);
        return version.withAttributes(old -> AttributePath.TRANSITION.carry(old, target));
    }

    private static ObjectState uploadStarted(ObjectState state, UploadStarted event) {
        UploadRow upload = uploadRow(state, event);
        return state.withUpload(upload, state.parts()).withWriteCount(upload.writeCount());
    }

    private static ObjectState uploadCompleted(ObjectState state, UploadCompleted event) {
        List<VersionRow> versions = state.versions();
        versions.replaceAll(version ->
                version instanceof ObjectRow row && row.id().equals(event.version())
                        ? row.withCompletion(event.completion())
                        : version);
        return withOrderedVersions(state, versions).withUpload(null, new TreeMap<>());
    }

    /** Returns the row of a new upload. The key's first upload starts its write counter at 1. */
    static UploadRow uploadRow(ObjectState state, UploadStarted event) {
        return new UploadRow(
                event.upload(),
                event.template(),
                event.atMs(),
                event.commandId(),
                !ObjectDecider.writesNullVersion(state),
                Math.max(1, state.writeCount()),
                0);
    }

    private static ObjectState committed(ObjectState state, ObjectCommitted event) {
        return withAdded(
                state,
                new ObjectRow(
                        event.version(),
                        event.commandId(),
                        event.fromUpload(),
                        event.sequence(),
                        event.nullVersion(),
                        0,
                        null,
                        null));
    }

    /** Removes the annotations of the versions that an event removed. */
    private static ObjectState withoutOrphans(ObjectState before, ObjectState after) {
        if (after.annotations().rows().isEmpty()) {
            return after;
        }
        Set<VersionId> removed = before.objectsMissingFrom(after);
        return after.withAnnotations(
                after.annotations().without(row -> removed.contains(row.version())));
    }

    private static ObjectState annotationsChanged(ObjectState state, AnnotationsChanged event) {
        if (!(state.find(new ExactVersion(event.sequence(), event.version()))
                instanceof ObjectRow row)) {
            throw new IllegalStateException("version " + event.version() + " does not exist");
        }
        Encryption encryption = event.encryption();
        return state.withAnnotations(
                state.annotations()
                        .without(old -> event.removed().contains(old.id()))
                        .with(
                                event.written().stream()
                                        .map(one -> new AnnotationRow(row.id(), one, encryption))
                                        .toList()));
    }

    private static ObjectState encryptionUpdated(ObjectState state, EncryptionUpdated event) {
        Map<Bytes, WrappedKey> keys = new HashMap<>();
        event.keys().forEach(key -> keys.put(key.noncePrefix(), key));
        UnaryOperator<ObjectVersion> change =
                version -> {
                    List<WrappedKey> own =
                            version.body().dataKeys().stream()
                                    .map(old -> keys.getOrDefault(old.noncePrefix(), old))
                                    .toList();
                    return version.withBody(version.body().withRewrapped(own))
                            .withAttributes(old -> old.withEncryption(event.encryption()));
                };
        return updateVersion(state, event.version(), event.sequence(), change)
                .withAnnotations(
                        state.annotations()
                                .updated(row -> row.version().equals(event.version()), change));
    }

    private static ObjectState markerCreated(ObjectState state, DeleteMarkerCreated event) {
        return withAdded(
                state,
                new MarkerRow(
                        event.version(),
                        event.sequence(),
                        event.nullVersion(),
                        event.atMs(),
                        event.commandId(),
                        null));
    }

    /** Adds a version. It is the newest, unless it is a replica. */
    private static ObjectState withAdded(ObjectState state, VersionRow added) {
        List<VersionRow> versions = state.versions();
        versions.removeIf(version -> added.nullVersion() && version.nullVersion());
        if (versions.stream().anyMatch(version -> version.sequence() == added.sequence())) {
            throw new IllegalStateException("version " + added.sequence() + " already exists");
        }
        versions.add(added);
        versions.sort(Comparator.comparingLong(VersionRow::sequence).reversed());
        return withOrderedVersions(state, versions);
    }

    /** Raises the revision of the version that an event changed, and queues it for replication. */
    private static ObjectState markChanged(ObjectState state, ObjectEvent event) {
        long sequence =
                switch (event) {
                    case ObjectCommitted of -> state.rules().replicated() ? of.sequence() : -1;
                    case DeleteMarkerCreated of -> state.rules().replicated() ? of.sequence() : -1;
                    case ObjectTagged of -> of.sequence();
                    case ObjectAclSet of -> of.sequence();
                    case AnnotationsChanged of -> of.sequence();
                    case ObjectRetentionSet of -> of.sequence();
                    case ObjectLegalHoldSet of -> of.sequence();
                    case EncryptionUpdated of -> of.sequence();
                    default -> -1;
                };
        UnaryOperator<ReplicationState> change =
                known -> {
                    boolean isSelected =
                            state.rules().replicated()
                                    || known.status() != ReplicationStatus.EXCLUDED;
                    boolean isDue =
                            isSelected
                                    && known.status() != ReplicationStatus.REPLICA
                                    && !(event instanceof EncryptionUpdated);
                    return known.with(
                            isDue ? ReplicationStatus.PENDING : known.status(),
                            known.revision() + 1);
                };
        return sequence < 0 ? state : updateReplication(state, sequence, change);
    }

    /**
     * Queues a version that has become current because a newer one was deleted, since the target
     * keeps that one. What was known about a version's being current ends when it is superseded.
     */
    private static ObjectState markCurrent(ObjectState before, ObjectState after) {
        VersionRow former = before.newest();
        VersionRow newest = after.newest();
        if (former == null || newest == null || former.sequence() == newest.sequence()) {
            return after;
        }
        if (former.sequence() < newest.sequence()) {
            return ReplicationState.orNone(former.replication()).current()
                            == CurrentAtTarget.ASSUMED
                    ? after
                    : updateReplication(
                            after,
                            former.sequence(),
                            known -> known.withCurrent(CurrentAtTarget.ASSUMED));
        }
        ReplicationStatus status = ReplicationState.orNone(newest.replication()).status();
        if (!after.rules().replicated() || status == ReplicationStatus.EXCLUDED) {
            return after;
        }
        return updateReplication(
                after,
                newest.sequence(),
                known ->
                        known.with(status, known.revision() + 1)
                                .withCurrent(CurrentAtTarget.UNCHECKED));
    }

    private static ObjectState updateReplication(
            ObjectState state, long sequence, UnaryOperator<ReplicationState> change) {
        List<VersionRow> versions = state.versions();
        versions.replaceAll(row -> {
            ReplicationState known = ReplicationState.orNone(row.replication());
            ReplicationState next = row.sequence() == sequence ? change.apply(known) : known;
            return next.equals(known) ? row : row.withReplication(next);
        });
        return withOrderedVersions(state, versions);
    }

    private static ObjectState removeVersion(
            ObjectState state, VersionId deletedId, long sequence) {
        List<VersionRow> remaining = new ArrayList<>(state.versions());
        if (!remaining.removeIf(version -> matches(version, deletedId, sequence))) {
            throw new IllegalStateException("version " + deletedId + " does not exist");
        }
        return withOrderedVersions(state, remaining);
    }

    private static ObjectState updateVersion(
            ObjectState state,
            VersionId changed,
            long sequence,
            UnaryOperator<ObjectVersion> change) {
        if (sequence == Annotation.SEQUENCE && state.annotations().text(changed) != null) {
            return state.withAnnotations(
                    state.annotations().updated(row -> row.id().equals(changed), change));
        }
        List<VersionRow> versions = new ArrayList<>();
        boolean found = false;
        for (VersionRow version : state.versions()) {
            boolean isTarget = matches(version, changed, sequence);
            found |= isTarget;
            versions.add(
                    isTarget && version instanceof ObjectRow row
                            ? row.withVersion(change.apply(row.version()))
                            : version);
        }
        if (!found) {
            throw new IllegalStateException("version " + changed + " does not exist");
        }
        return withOrderedVersions(state, versions);
    }

    private static boolean matches(VersionRow version, VersionId id, long sequence) {
        return version.sequence() == sequence && version.id().equals(id);
    }

    /**
     * Returns the state with these versions. The newest becomes the current row if it is an object.
     */
    private static ObjectState withOrderedVersions(
            ObjectState state, List<VersionRow> newestFirst) {
        return !newestFirst.isEmpty() && newestFirst.getFirst() instanceof ObjectRow current
                ? state.withVersions(
                        current,
                        ObjectState.newestFirst(newestFirst.subList(1, newestFirst.size())))
                : state.withVersions(null, ObjectState.newestFirst(newestFirst));
    }
}
