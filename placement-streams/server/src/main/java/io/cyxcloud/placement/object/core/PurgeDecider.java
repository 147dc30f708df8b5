package io.cyxcloud.placement.object.core;

import static io.cyxcloud.placement.object.core.ObjectDecider.rejected;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.CompleteUpload;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.ObjectDeleted;
import io.cyxcloud.events.object.ObjectEvent.ObjectPurged;
import io.cyxcloud.events.object.WriteCondition.Imported;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.row.RemovedRow;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides purges. A purge removes a data key from the metadata of one object key. A point-in-time
 * restore gives two versions of that key the same data key. Historical versions that share it in
 * this way are purged with the named version. If a live version does, the command must cover that
 * version too. A copy also shares the data key, but is purged on its own.
 */
public final class PurgeDecider {
    /**
     * The maximum number of versions, and of history rows, that one command examines and may
     * change.
     */
    public static final int ROWS_MAX = 10_000;

    /** The maximum number of discarded streams that one command releases: ten aborted uploads. */
    public static final int DISCARDED_MAX = 100_000;

    /** Identifies a data key by its nonce prefix, which rewrapping does not change. */
    private record KeyUse(Bytes noncePrefix, long copyId) {}

    private PurgeDecider() {}

    static Decision<ObjectEvent, ObjectReply> purge(
            ObjectState state, PurgeObject purge, long logMs) {
        KeyHistory history = state.history();
        if (state.versions().size() > ROWS_MAX
                || history.rows().size() > ROWS_MAX
                || history.removed().size() > ROWS_MAX
                || history.formerPacks().size() > ROWS_MAX) {
            return rejected(
                    Rejection.INVALID_ARGUMENT,
                    "the key has more than %,d live or historical versions: delete some live versions, or"
                                    .formatted(ROWS_MAX)
                            + " wait until the oldest have left the history window");
        }
        if (history.discardedStreams().size() > DISCARDED_MAX) {
            return rejected(
                    Rejection.INVALID_ARGUMENT,
                    "the key has more than %,d discarded parts and versions: wait until the oldest have left the history window"
                            .formatted(DISCARDED_MAX));
        }
        if (state.annotations().rows().size() > ROWS_MAX) {
            return rejected(
                    Rejection.INVALID_ARGUMENT,
                    "the key has more than %,d annotations: purge some versions by their ids first"
                            .formatted(ROWS_MAX));
        }
        List<ObjectRow> live = liveObjects(state);
        List<ObjectRow> all = new ArrayList<>(live);
        all.addAll(history.rows());
        history.removed().forEach(removed -> all.add(removed.row()));
        Set<VersionId> named = ids(all.stream().filter(row -> isNamed(row, purge.version())));
        boolean purgesDiscarded = purge.version() == null && !history.discardedStreams().isEmpty();
        if (named.isEmpty() && !purgesDiscarded) {
            return purge.version() == null
                    ? rejected(Rejection.NO_SUCH_KEY, "the key has no live or historical versions")
                    : rejected(Rejection.NO_SUCH_VERSION, purge.version().text());
        }
        Set<KeyUse> droppedKeys =
                all.stream()
                        .filter(row -> named.contains(row.id()))
                        .flatMap(PurgeDecider::dataKeys)
                        .collect(Collectors.toSet());
        Set<VersionId> purged =
                ids(
                        all.stream()
                                .filter(row ->
                                        named.contains(row.id()) || usesAnyKey(row, droppedKeys)));
        List<ObjectRow> toDelete = live.stream().filter(row -> purged.contains(row.id())).toList();
        return toDelete.stream()
                .flatMap(row -> checkPurgeable(row, named, purge, logMs).stream())
                .findFirst()
                .map(Decision::<ObjectEvent, ObjectReply>reply)
                .orElseGet(() -> purged(purge, toDelete, withAnnotations(state, purged), logMs));
    }

    /**
     * Returns the events that purge some retained objects, and all of the key's that no clone needs
     * any more. Their locks are only a record of the source's.
     */
    public static List<ObjectEvent> purgeRetained(
            ObjectState state, PurgeObject purge, Set<VersionId> named, long logMs) {
        KeyHistory history = state.history();
        List<ObjectRow> live = liveObjects(state);
        Set<VersionId> purged =
                ids(
                        Stream.concat(
                                history.rows().stream(),
                                history.removed().stream().map(RemovedRow::row)));
        purged.removeAll(ids(live.stream()));
        purged.addAll(named);
        return purged.isEmpty() && history.discardedStreams().isEmpty()
                ? List.of()
                : purged(
                                purge,
                                live.stream().filter(row -> named.contains(row.id())).toList(),
                                withAnnotations(state, purged),
                                logMs)
                        .events();
    }

    /**
     * Returns whether an import, a replica or a restore may have put a purged version into the log.
     *
     * @param purgedMs the time of the key's latest purge in Unix ms, or 0 if there was none
     */
    public static boolean mayRepeatPurged(ObjectCommand command, long purgedMs) {
        return switch (command) {
            case CommitObject commit when commit.restoredFromMs() > 0 ->
                    Imported.mayBePurged(commit.restoredFromMs(), purgedMs);
            case CommitObject commit when commit.condition() instanceof Imported ->
                    Imported.mayBePurged(commit.version().modifiedMs(), purgedMs);
            case CompleteUpload complete when complete.condition() instanceof Imported ->
                    Imported.mayBePurged(complete.atMs(), purgedMs);
            default -> false;
        };
    }

    private static Decision<ObjectEvent, ObjectReply> purged(
            PurgeObject purge, List<ObjectRow> toDelete, Set<VersionId> purged, long logMs) {
        List<ObjectEvent> events = new ArrayList<>();
        for (ObjectRow row : toDelete) {
            events.add(
                    new ObjectDeleted(
                            purge.bucket(),
                            purge.key(),
                            row.id(),
                            logMs,
                            row.sequence(),
                            purge.origin()));
        }
        events.add(
                new ObjectPurged(
                        purge.bucket(),
                        purge.key(),
                        List.copyOf(purged),
                        purge.requestedBy(),
                        logMs,
                        purge.origin()));
        return new Decision<>(events, new ObjectAccepted(purge.version(), false));
    }

    /**
     * Adds the ids of the versions' annotations, and of all deleted annotations of the key, which
     * no request can read.
     */
    private static Set<VersionId> withAnnotations(ObjectState state, Set<VersionId> versions) {
        return Stream.of(
                        versions.stream(),
                        state.annotations().rows().stream()
                                .filter(row -> versions.contains(row.version()))
                                .map(AnnotationRow::id),
                        state.history().removed().stream()
                                .map(RemovedRow::row)
                                .filter(ObjectRow::isAnnotation)
                                .map(ObjectRow::id))
                .flatMap(ids -> ids)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Returns the rejection if a live version must not be purged. */
    private static Optional<ObjectReply> checkPurgeable(
            ObjectRow row, Set<VersionId> named, PurgeObject purge, long logMs) {
        String version =
                VersionName.of(row.sequence(), row.id(), false, row.wasUploadedInParts()).text();
        if (!named.contains(row.id())) {
            return Optional.of(
                    new ObjectRejected(
                            Rejection.INVALID_ARGUMENT,
                            "version %s shares the same data because of a point-in-time restore: purge all versions of the key, or"
                                            .formatted(version)
                                    + " delete that version first"));
        }
        return WritePreconditions.checkObjectLock(row, logMs, purge.bypassGovernance())
                .map(rejection ->
                        new ObjectRejected(
                                rejection.reason(), rejection.detail() + ": " + version));
    }

    private static List<ObjectRow> liveObjects(ObjectState state) {
        return state.versions().stream()
                .filter(ObjectRow.class::isInstance)
                .map(ObjectRow.class::cast)
                .toList();
    }

    private static boolean isNamed(ObjectRow row, @Nullable VersionName name) {
        return name == null || row.hasName(name);
    }

    private static Set<VersionId> ids(Stream<ObjectRow> rows) {
        return rows.map(ObjectRow::id).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private static boolean usesAnyKey(ObjectRow row, Set<KeyUse> keys) {
        return dataKeys(row).anyMatch(keys::contains);
    }

    private static Stream<KeyUse> dataKeys(ObjectRow row) {
        ObjectBody body = row.version().body();
        return body instanceof ObjectBody.Streamed streamed
                ? streamed.streams().stream()
                        .map(one -> new KeyUse(one.key().noncePrefix(), one.copyId()))
                : body.dataKeys().stream().map(key -> new KeyUse(key.noncePrefix(), 0));
    }
}
