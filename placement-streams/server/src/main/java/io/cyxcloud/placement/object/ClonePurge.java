package io.cyxcloud.placement.object;

import static io.cyxcloud.placement.object.core.ObjectDecider.rejected;

import io.cyxcloud.events.chunk.StreamEvent.StreamReleased;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.ObjectPurged;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Clone;
import io.cyxcloud.events.value.ObjectName;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.object.CloneTables.Entry;
import io.cyxcloud.placement.object.CloneTables.Located;
import io.cyxcloud.placement.object.core.CloneDecider;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.object.core.PurgeDecider;
import io.cyxcloud.placement.object.core.SharedObjects;
import io.cyxcloud.placement.row.CloneBaseRow;
import io.cyxcloud.placement.row.RemovedRow;
import io.cyxcloud.placement.row.RetainedRow;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Extends one purge to the bucket's snapshots. A fork is another bucket, so it keeps its object as
 * a copy does. Nobody thinks of a deleted fork or source, so this purge also removes the key from
 * its history, if the command allows that and it has only purged versions there. A purge in a
 * bucket prevents the restore of all earlier versions of the key, so one version of its own
 * protects it.
 */
final class ClonePurge {
    /** Bounds the references that one command gives to forks. */
    private static final long REFERENCES_MAX = 500_000;

    private final ObjectTables tables;
    private final CloneTables clones;
    private final PurgeObject purge;
    private final Set<VersionId> purgedIds = new HashSet<>();
    private final Set<String> purgedDataKeys = new HashSet<>();
    private final boolean purgesCurrent;
    private final boolean sparesRestored;

    /** Takes the events of the purge in the bucket itself, and the state before them. */
    ClonePurge(
            ObjectTables tables, PurgeObject purge, ObjectState before, List<ObjectEvent> events) {
        this.tables = tables;
        this.clones = tables.clones();
        this.purge = purge;
        for (ObjectEvent event : events) {
            if (event instanceof ObjectPurged purged) {
                purgedIds.addAll(purged.versions());
            }
        }
        List<ObjectRow> own = objects(before).toList();
        List<ObjectRow> named =
                Stream.concat(
                                own.stream().filter(row -> purgedIds.contains(row.id())),
                                entries().stream()
                                        .map(entry ->
                                                Objects.requireNonNull(clones.retained(entry))
                                                        .row()))
                        .toList();
        named.stream().flatMap(ClonePurge::dataKeys).forEach(purgedDataKeys::add);
        this.sparesRestored =
                own.stream()
                        .filter(row -> !purgedIds.contains(row.id()))
                        .flatMap(ClonePurge::dataKeys)
                        .anyMatch(purgedDataKeys::contains);
        this.purgesCurrent = before.row() != null && purgedIds.contains(before.row().id());
    }

    /** Rejects the purge if a locked snapshot has the object, and accepts it if only clones do. */
    Decision<ObjectEvent, ObjectReply> amend(
            Decision<ObjectEvent, ObjectReply> decision, long expiryMs) {
        if (decision.reply() instanceof ObjectRejected rejected
                && rejected.reason() != Rejection.NO_SUCH_KEY
                && rejected.reason() != Rejection.NO_SUCH_VERSION) {
            return decision;
        }
        List<Entry> entries = entries();
        List<Clone> readers =
                new ArrayList<>(
                        purgesCurrent
                                ? clones.readersOfCurrent(purge.bucket(), purge.key())
                                : List.of());
        entries.forEach(entry -> readers.addAll(clones.readers(entry)));
        for (Clone reader : readers) {
            if (reader.lockedUntilMs() > expiryMs) {
                return CloneDecider.locked(reader);
            }
        }
        if (sparesRestored) {
            return rejected(
                    Rejection.INVALID_ARGUMENT,
                    "another version has the same data because a snapshot was restored: purge all versions of the key");
        }
        if (readers.stream().filter(one -> !one.id().isSnapshot()).count() * purgedDataKeys.size()
                > REFERENCES_MAX) {
            return rejected(
                    Rejection.INVALID_ARGUMENT,
                    "too many forks share the parts of this object: purge it in some of them first");
        }
        if (!decision.events().isEmpty()
                || (entries.isEmpty()
                        && Stream.concat(
                                        Stream.of(purge.bucket().retained()),
                                        deletedRelatives().stream())
                                .map(this::in)
                                .allMatch(other ->
                                        PurgeDecider.purgeRetained(
                                                        tables.load(other),
                                                        other,
                                                        Set.of(),
                                                        expiryMs)
                                                .isEmpty()))) {
            return decision;
        }
        return entries.isEmpty() && purge.version() != null
                ? rejected(
                        Rejection.INVALID_ARGUMENT,
                        "the version is unknown, but a deleted snapshot or fork may have had it: purge all versions of the key, or trim the history")
                : Decision.of(
                        new ObjectAccepted(purge.version(), false),
                        new ObjectPurged(
                                purge.bucket(),
                                purge.key(),
                                List.of(),
                                purge.requestedBy(),
                                expiryMs,
                                purge.origin()));
    }

    /** Purges the retained objects, including one that this command has retained. */
    void apply(CopyOnWrite sharing) {
        List<BucketId> relatives = deletedRelatives();
        for (Entry entry : entries()) {
            for (Clone reader : clones.readers(entry)) {
                if (!reader.id().isSnapshot()) {
                    sharing.inherit(reader.id(), purge.key());
                    clones.markSpared(reader.id(), purge.key());
                }
            }
        }
        Set<VersionId> named = new LinkedHashSet<>();
        for (Entry entry : entries()) {
            RetainedRow object = Objects.requireNonNull(entry.object());
            var removed = new StoredSize(-1, -object.sizeBytes());
            clones.readers(entry)
                    .forEach(snapshot -> tables.sizes().add(snapshot.id(), removed, removed));
            sharing.write(entry, entry.with(null));
            named.add(object.id());
        }
        CommandEffects effects = sharing.effects();
        purgeIn(purge.bucket().retained(), named, effects);
        // An ancestor may have retained the object for this fork alone.
        for (CloneBaseRow base = clones.base(purge.bucket());
                base != null;
                base = clones.base(base.source())) {
            purgeIn(base.source().retained(), Set.of(), effects);
        }
        relatives.forEach(bucket -> purgeIn(bucket, Set.of(), effects));
        var name = new ObjectName(purge.bucket(), purge.key());
        effects.streamEvents()
                .replaceAll(event ->
                        event instanceof StreamReleased released && released.purged()
                                ? released.withObject(name)
                                : event);
    }

    /** Purges the named objects of a hidden or deleted bucket, and its history of the key. */
    private void purgeIn(BucketId bucket, Set<VersionId> named, CommandEffects effects) {
        PurgeObject other = in(bucket);
        ObjectState state = tables.load(other);
        effects.apply(
                other,
                state,
                PurgeDecider.purgeRetained(state, other, named, effects.at().logMs()));
    }

    /**
     * Returns the deleted relatives that lose their history of the key. That of a hidden bucket
     * needs no permission, because nothing can read or restore it.
     */
    private List<BucketId> deletedRelatives() {
        Set<String> purged = new HashSet<>(purgedDataKeys);
        if (purge.version() == null) {
            // A version that was retained for a fork may have left the bucket's own history.
            objectsIn(purge.bucket().retained()).flatMap(ClonePurge::dataKeys).forEach(purged::add);
        }
        return tables.deletedRelatives(purge.bucket(), purge.key()).stream()
                .filter(one ->
                        one.isRetained()
                                || (purge.deletedRelatives().contains(one) && hasOnly(one, purged)))
                .toList();
    }

    /** Returns whether a bucket has versions of the key, and each uses one of some data keys. */
    private boolean hasOnly(BucketId bucket, Set<String> dataKeys) {
        List<ObjectRow> versions = objectsIn(bucket).filter(row -> !row.isAnnotation()).toList();
        return !versions.isEmpty()
                && versions.stream().allMatch(row -> dataKeys(row).anyMatch(dataKeys::contains));
    }

    private Stream<ObjectRow> objectsIn(BucketId bucket) {
        return objects(tables.load(in(bucket)));
    }

    /** Returns the live and the historical objects of a key. */
    private static Stream<ObjectRow> objects(ObjectState state) {
        return Stream.concat(
                        state.versions().stream(),
                        Stream.concat(
                                state.history().rows().stream(),
                                state.history().removed().stream().map(RemovedRow::row)))
                .filter(ObjectRow.class::isInstance)
                .map(ObjectRow.class::cast);
    }

    private PurgeObject in(BucketId bucket) {
        return new PurgeObject(
                purge.commandId(),
                bucket,
                purge.key(),
                null,
                purge.requestedBy(),
                false,
                RequestOrigin.CLONES,
                List.of());
    }

    private List<Entry> entries() {
        return clones.entries(purge.bucket(), purge.key()).stream().filter(this::isPurged).toList();
    }

    private boolean isPurged(Entry entry) {
        RetainedRow object = entry.object();
        Located stored = clones.retained(entry);
        VersionName name = purge.version();
        return object != null
                && stored != null
                && (name == null
                        || name.equals(object.name())
                        || name.equals(object.origin())
                        || purgedIds.contains(object.origin().id())
                        || dataKeys(stored.row()).anyMatch(purgedDataKeys::contains));
    }

    /**
     * Identifies the uses of data keys. A copy is purged on its own, although it has the same keys.
     */
    private static Stream<String> dataKeys(ObjectRow row) {
        ObjectBody body = SharedObjects.shared(row.version().body());
        return body instanceof ObjectBody.Streamed streamed
                ? streamed.streams().stream()
                        .map(one -> one.key().noncePrefix().toHex() + " " + one.copyId())
                : body.dataKeys().stream().map(key -> key.noncePrefix().toHex());
    }
}
