package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.StreamReferenced;
import io.cyxcloud.events.chunk.StreamEvent.StreamReleased;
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
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.value.ObjectName;
import io.cyxcloud.events.value.OwnerId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives stream references and releases from object events. Emits one event per {@link
 * StreamHold}, regardless of its chunks and slices.
 *
 * <p>An object created from a multipart upload inherits the upload's references to its parts.
 * Completing an upload of 10,000 parts therefore emits events only for the parts that it omits.
 */
public final class StreamReferences {
    /**
     * The position of a command in the log.
     *
     * @param timeMs the partition's log time, Unix ms
     */
    public record CommandPosition(int partition, long offset, long timeMs) {}

    private StreamReferences() {}

    /** Returns whether {@link #derive} needs all parts of the upload. */
    public static boolean needsParts(List<ObjectEvent> events) {
        return events.stream()
                .anyMatch(e -> e instanceof UploadCompleted || e instanceof UploadAborted);
    }

    /**
     * Returns the stream events that follow from the events of one command.
     *
     * @param before the state on which the command was decided
     * @param parts all parts of the upload, if the command completes or aborts one
     */
    public static List<StreamEvent> derive(
            ObjectState before,
            List<ObjectEvent> events,
            List<UploadPart> parts,
            CommandPosition position) {
        List<StreamEvent> derived = new ArrayList<>();
        ObjectState state = before;
        for (ObjectEvent event : events) {
            ObjectState after = ObjectFold.apply(state, event);

            releaseRemovedVersions(state, after, position, derived);
            releaseRemovedAnnotations(state, after, position, derived);
            switch (event) {
                case ObjectCommitted committed -> {
                    PackReferences.commit(committed, position, derived);
                    // A multipart object that a clone shares has no upload to inherit from.
                    if (committed.fromUpload() == null || state.upload() == null) {
                        reference(
                                new ObjectName(committed.bucket(), committed.key()),
                                OwnerId.of(committed.version().id()),
                                StreamLease.streams(committed.version().body()),
                                position,
                                derived);
                    }
                }
                case PartCommitted committed -> {
                    UploadPart part = committed.part();
                    UploadPart replaced = state.parts().get(part.number());
                    if (replaced != null) {
                        releaseParts(
                                committed.upload(), List.of(replaced), Set.of(), position, derived);
                    }
                    reference(
                            new ObjectName(committed.bucket(), committed.key()),
                            OwnerId.of(committed.upload()),
                            part.streams(),
                            position,
                            derived);
                }
                case UploadCompleted completed ->
                        releaseParts(
                                completed.upload(),
                                parts,
                                holdsOf(state.objectWithId(completed.version())),
                                position,
                                derived);
                case AnnotationsChanged changed -> referenceAnnotations(changed, position, derived);
                case UploadAborted aborted ->
                        releaseParts(aborted.upload(), parts, Set.of(), position, derived);
                case ObjectPurged purged -> {
                    releasePurged(before, purged, position, derived);

                    PackReferences.purge(before, purged, position, derived);
                }
                case DataRelocated moved -> {
                    relocate(state, moved, position, derived);
                    PackReferences.relocate(state, moved, position, derived);
                }
                case DeleteMarkerCreated _,
                        ObjectDeleted _,
                        ObjectTagged _,
                        ObjectRetentionSet _,
                        ObjectLegalHoldSet _,
                        KeysRewrapped _,
                        EncryptionUpdated _,
                        ObjectTransitioned _,
                        ObjectAclSet _,
                        UploadStarted _,
                        BucketFenced _,
                        BucketUnfenced _,
                        CloneChanged _,
                        SharedSizeChanged _,
                        KeyClaimed _,
                        ReplicationRecorded _,
                        BucketRulesApplied _ -> {}
            }
            state = after;
        }
        return derived;
    }

    private static void referenceAnnotations(
            AnnotationsChanged event, CommandPosition position, List<StreamEvent> derived) {
        for (Annotation annotation : event.written()) {
            PackReferences.annotate(event, annotation, position, derived);
            reference(
                    new ObjectName(event.bucket(), event.key()),
                    OwnerId.of(annotation.id()),
                    StreamLease.streams(annotation.body()),
                    position,
                    derived);
        }
    }

    private static void releaseRemovedAnnotations(
            ObjectState before,
            ObjectState after,
            CommandPosition position,
            List<StreamEvent> derived) {
        for (AnnotationRow removed : before.annotations().missingFrom(after.annotations())) {
            ObjectRow text = removed.text();
            PackReferences.remove(text, position, derived);
            holdsOf(text).forEach(hold -> derived.add(released(hold, null, position)));
        }
    }

    /** The old streams stay for the history window, because history rows still refer to them. */
    private static void relocate(
            ObjectState before,
            DataRelocated moved,
            CommandPosition position,
            List<StreamEvent> derived) {
        if (!moved.removed()
                && before.find(new ExactVersion(moved.sequence(), moved.version()))
                        instanceof ObjectRow row) {
            reference(
                    new ObjectName(moved.bucket(), moved.key()),
                    ownerOf(row),
                    StreamLease.streams(moved.body()),
                    position,
                    derived);
            holdsOf(row).forEach(hold -> derived.add(released(hold, null, position)));
        }
    }

    /** Releases the streams of versions that are in {@code before} but not in {@code after}. */
    private static void releaseRemovedVersions(
            ObjectState before,
            ObjectState after,
            CommandPosition position,
            List<StreamEvent> derived) {
        for (VersionRow version : before.versions()) {
            boolean remains =
                    after.versions().stream()
                            .anyMatch(other ->
                                    other.sequence() == version.sequence()
                                            && other.id().equals(version.id()));
            if (!remains && version instanceof ObjectRow row) {
                PackReferences.remove(row, position, derived);
                holdsOf(row).forEach(hold -> derived.add(released(hold, null, position)));
            }
        }
    }

    /**
     * Releases the streams of purged versions. Streams that were already released but are retained
     * for as-of reads are released again.
     */
    private static void releasePurged(
            ObjectState before,
            ObjectPurged purged,
            CommandPosition position,
            List<StreamEvent> derived) {
        Set<VersionId> versions = Set.copyOf(purged.versions());
        List<ObjectRow> rows =
                Stream.concat(before.versionsAndTexts().stream(), before.history().rows().stream())
                        .filter(ObjectRow.class::isInstance)
                        .map(ObjectRow.class::cast)
                        .toList();
        // The history can contain a version more than once.
        Set<StreamHold> released = new LinkedHashSet<>();
        rows.stream()
                .filter(row -> versions.contains(row.id()))
                .forEach(row -> released.addAll(holdsOf(row)));
        released.addAll(unreadable(before.history().discardedStreams(), rows));
        ObjectName object = new ObjectName(purged.bucket(), purged.key());
        released.forEach(hold -> derived.add(released(hold, object, position)));
    }

    /**
     * Returns the discarded streams that any purge of the key releases, because no new request can
     * read them. That excludes those of a version or a history row. The owners that are no copies
     * have one history window, so one of them stands for all.
     */
    private static List<StreamHold> unreadable(List<StreamHold> discarded, List<ObjectRow> rows) {
        Set<StreamHold> held = new HashSet<>();
        rows.forEach(row -> held.addAll(holdsOf(row)));
        Set<StreamId> written = new HashSet<>();
        held.stream()
                .filter(hold -> hold.copyId() == 0)
                .forEach(hold -> written.add(hold.stream()));
        List<StreamHold> unreadable = new ArrayList<>();
        for (StreamHold hold : discarded) {
            if (hold.copyId() == 0 ? written.add(hold.stream()) : held.add(hold)) {
                unreadable.add(hold);
            }
        }
        return unreadable;
    }

    /** Returns the owner of the references to a version's streams. */
    public static OwnerId ownerOf(ObjectRow row) {
        UploadId upload = row.fromUpload();
        return upload == null ? OwnerId.of(row.id()) : OwnerId.of(upload);
    }

    private static void releaseParts(
            UploadId upload,
            List<UploadPart> parts,
            Set<StreamHold> retained,
            CommandPosition position,
            List<StreamEvent> derived) {
        for (UploadPart part : parts) {
            for (StreamHold hold : holds(OwnerId.of(upload), part.streams())) {
                if (!retained.contains(hold)) {
                    derived.add(released(hold, null, position));
                }
            }
        }
    }

    private static Set<StreamHold> holdsOf(@Nullable ObjectRow row) {
        return row == null
                ? Set.of()
                : holds(ownerOf(row), StreamLease.streams(row.version().body()));
    }

    private static Set<StreamHold> holds(OwnerId owner, List<StreamManifest> streams) {
        Set<StreamHold> holds = new LinkedHashSet<>();
        streams.forEach(stream -> holds.add(StreamHold.of(owner, stream)));
        return holds;
    }

    private static void reference(
            ObjectName object,
            OwnerId owner,
            List<StreamManifest> streams,
            CommandPosition position,
            List<StreamEvent> derived) {
        Set<StreamHold> seen = new HashSet<>();
        for (StreamManifest stream : streams) {
            if (seen.add(StreamHold.of(owner, stream))) {
                derived.add(
                        new StreamReferenced(
                                stream.stream(),
                                owner,
                                stream.chunkCount(),
                                position.partition(),
                                position.offset(),
                                position.timeMs(),
                                object,
                                stream.slice()));
            }
        }
    }

    private static StreamEvent released(
            StreamHold hold, @Nullable ObjectName purged, CommandPosition position) {
        return new StreamReleased(
                hold.stream(),
                hold.owner(),
                position.partition(),
                position.offset(),
                position.timeMs(),
                purged != null,
                hold.copyId(),
                purged);
    }
}
