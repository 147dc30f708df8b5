package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.chunk.PackRelease;
import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.PackReferenced;
import io.cyxcloud.events.chunk.StreamEvent.PackReleased;
import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectEvent.AnnotationsChanged;
import io.cyxcloud.events.object.ObjectEvent.DataRelocated;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectEvent.ObjectPurged;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.object.core.StreamReferences.CommandPosition;
import io.cyxcloud.placement.row.RemovedRow;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Derives the stream events for packed bodies, on behalf of {@link StreamReferences}. A history
 * row's packed body may be outdated, so only existing and removed versions are considered.
 */
final class PackReferences {
    /**
     * A relocation this soon after the version was written is early. Its old pack is not kept for
     * log exports, or every small object would be stored twice for the history window.
     */
    static final long EARLY_MS_MAX = 15 * 60_000;

    private PackReferences() {}

    static void annotate(
            AnnotationsChanged event,
            Annotation annotation,
            CommandPosition at,
            List<StreamEvent> derived) {
        if (annotation.body() instanceof Packed body) {
            var text = new ExactVersion(Annotation.SEQUENCE, annotation.id());
            derived.add(referenced(event.bucket(), event.key(), text, 0, body, at));
        }
    }

    static void commit(ObjectCommitted event, CommandPosition at, List<StreamEvent> derived) {
        if (event.version().body() instanceof Packed body) {
            var version = new ExactVersion(event.sequence(), event.version().id());
            derived.add(referenced(event.bucket(), event.key(), version, 0, body, at));
        }
    }

    static void remove(ObjectRow row, CommandPosition at, List<StreamEvent> derived) {
        if (row.version().body() instanceof Packed body) {
            derived.add(released(body.pack(), row.id(), 0, PackRelease.REMOVED, at));
        }
    }

    static void relocate(
            ObjectState before,
            DataRelocated event,
            CommandPosition at,
            List<StreamEvent> derived) {
        var version = new ExactVersion(event.sequence(), event.version());
        RemovedRow removed = event.removed() ? before.history().findRemoved(version.id()) : null;
        long removedMs = removed == null ? 0 : removed.removedMs();
        if (event.body() instanceof Packed body) {
            derived.add(referenced(event.bucket(), event.key(), version, removedMs, body, at));
        }
        VersionRow moved = removed == null ? before.find(version) : removed.row();
        if (moved instanceof ObjectRow row && row.version().body() instanceof Packed old) {
            boolean isEarly = Math.abs(at.timeMs() - row.modifiedMs()) <= EARLY_MS_MAX;
            derived.add(
                    released(
                            old.pack(),
                            row.id(),
                            removedMs,
                            isEarly ? PackRelease.RELOCATED_EARLY : PackRelease.RELOCATED,
                            at));
        }
    }

    /**
     * Marks every pack that holds a copy of a purged version.
     *
     * @param before the state before the command; its earlier events have removed the purged
     *     versions
     */
    static void purge(
            ObjectState before, ObjectPurged event, CommandPosition at, List<StreamEvent> derived) {
        Set<VersionId> purged = Set.copyOf(event.versions());
        List<RemovedRow> removed = new ArrayList<>(before.history().removed());
        for (VersionRow version : before.versionsAndTexts()) {
            if (version instanceof ObjectRow row) {
                removed.add(new RemovedRow(row, at.timeMs()));
            }
        }
        Set<StreamEvent> released = new LinkedHashSet<>();
        for (RemovedRow one : removed) {
            if (purged.contains(one.row().id())
                    && one.row().version().body() instanceof Packed body) {
                released.add(
                        released(
                                body.pack(),
                                one.row().id(),
                                one.removedMs(),
                                PackRelease.PURGED,
                                at));
            }
        }
        for (KeyHistory.FormerPack former : before.history().formerPacks()) {
            if (purged.contains(former.version())) {
                released.add(released(former.pack(), former.version(), 0, PackRelease.PURGED, at));
            }
        }
        derived.addAll(released);
    }

    private static StreamEvent referenced(
            BucketId bucket,
            String key,
            ExactVersion version,
            long removedMs,
            Packed body,
            CommandPosition at) {
        return new PackReferenced(
                body.pack(),
                bucket,
                key,
                version,
                removedMs,
                body.index(),
                body.lengthBytes(),
                body.shape().entryCount(),
                body.shape().isSmall(),
                at.partition(),
                at.offset(),
                at.timeMs());
    }

    private static StreamEvent released(
            StreamId pack,
            VersionId version,
            long removedMs,
            PackRelease cause,
            CommandPosition at) {
        return new PackReleased(
                pack, version, removedMs, cause, at.partition(), at.offset(), at.timeMs());
    }
}
