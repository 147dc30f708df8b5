package io.cyxcloud.placement.object;

import static io.cyxcloud.placement.object.core.ObjectDecider.rejected;

import io.cyxcloud.events.chunk.StreamEvent.StreamReleased;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand.EraseObject;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.ObjectErased;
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
import io.cyxcloud.placement.object.core.ErasureDecider;
import io.cyxcloud.placement.object.core.ObjectState;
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
 * Extends one erasure to the bucket's snapshots. A fork is another bucket, so it keeps its object
 * as a copy does.
 */
final class CloneErasure {
    /** Bounds the references that one command gives to forks. */
    private static final long REFERENCES_MAX = 500_000;

    private final ObjectTables tables;
    private final CloneTables clones;
    private final EraseObject erase;
    private final Set<VersionId> erasedIds = new HashSet<>();
    private final Set<String> erasedDataKeys = new HashSet<>();
    private final boolean erasesCurrent;
    private final boolean sparesRestored;

    /** Takes the events of the erasure in the bucket itself, and the state before them. */
    CloneErasure(
            ObjectTables tables, EraseObject erase, ObjectState before, List<ObjectEvent> events) {
        this.tables = tables;
        this.clones = tables.clones();
        this.erase = erase;
        for (ObjectEvent event : events) {
            if (event instanceof ObjectErased erased) {
                erasedIds.addAll(erased.versions());
            }
        }
        List<ObjectRow> own =
                Stream.concat(
                                before.versions().stream(),
                                Stream.concat(
                                        before.history().rows().stream(),
                                        before.history().removed().stream().map(RemovedRow::row)))
                        .filter(ObjectRow.class::isInstance)
                        .map(ObjectRow.class::cast)
                        .toList();
        List<ObjectRow> named =
                Stream.concat(
                                own.stream().filter(row -> erasedIds.contains(row.id())),
                                entries().stream()
                                        .map(entry ->
                                                Objects.requireNonNull(clones.retained(entry))
                                                        .row()))
                        .toList();
        named.stream().flatMap(CloneErasure::dataKeys).forEach(erasedDataKeys::add);
        this.sparesRestored =
                own.stream()
                        .filter(row -> !erasedIds.contains(row.id()))
                        .flatMap(CloneErasure::dataKeys)
                        .anyMatch(erasedDataKeys::contains);
        this.erasesCurrent = before.row() != null && erasedIds.contains(before.row().id());
    }

    /**
     * Rejects the erasure if a locked snapshot has the object, and accepts it if only clones do.
     */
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
                        erasesCurrent
                                ? clones.readersOfCurrent(erase.bucket(), erase.key())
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
        if (readers.stream().filter(one -> !one.id().isSnapshot()).count() * erasedDataKeys.size()
                > REFERENCES_MAX) {
            return rejected(
                    Rejection.INVALID_ARGUMENT,
                    "too many forks share the parts of this object: purge it in some of them first");
        }
        EraseObject hidden = inHiddenBucket(erase.bucket());
        if (!decision.events().isEmpty()
                || (entries.isEmpty()
                        && ErasureDecider.eraseRetained(
                                        tables.load(hidden), hidden, Set.of(), expiryMs)
                                .isEmpty())) {
            return decision;
        }
        return entries.isEmpty() && erase.version() != null
                ? rejected(
                        Rejection.INVALID_ARGUMENT,
                        "the version is unknown, but a deleted snapshot may have had it: purge all versions of the key, or trim the history")
                : Decision.of(
                        new ObjectAccepted(erase.version(), false),
                        new ObjectErased(
                                erase.bucket(),
                                erase.key(),
                                List.of(),
                                erase.requestedBy(),
                                expiryMs,
                                erase.origin()));
    }

    /** Erases the retained objects, including one that this command has retained. */
    void apply(CopyOnWrite sharing) {
        for (Entry entry : entries()) {
            clones.readers(entry).stream()
                    .filter(one -> !one.id().isSnapshot())
                    .forEach(fork -> sharing.inherit(fork.id(), erase.key()));
        }
        Set<VersionId> named = new LinkedHashSet<>();
        for (Entry entry : entries()) {
            RetainedRow object = Objects.requireNonNull(entry.object());
            var removed = new StoredSize(-1, -object.sizeBytes());
            clones.readers(entry)
                    .forEach(snapshot -> tables.sizes().add(snapshot.id(), removed, removed));
            clones.write(entry, entry.with(null));
            named.add(object.id());
        }
        CommandEffects effects = sharing.effects();
        eraseRetained(erase.bucket(), named, effects);
        // An ancestor may have retained the object for this fork alone.
        for (CloneBaseRow base = clones.base(erase.bucket());
                base != null;
                base = clones.base(base.source())) {
            eraseRetained(base.source(), Set.of(), effects);
        }
        var name = new ObjectName(erase.bucket(), erase.key());
        effects.streamEvents()
                .replaceAll(event ->
                        event instanceof StreamReleased released && released.erased()
                                ? released.withObject(name)
                                : event);
    }

    private void eraseRetained(BucketId source, Set<VersionId> named, CommandEffects effects) {
        EraseObject hidden = inHiddenBucket(source);
        ObjectState state = tables.load(hidden);
        effects.apply(
                hidden,
                state,
                ErasureDecider.eraseRetained(state, hidden, named, effects.at().logMs()));
    }

    private EraseObject inHiddenBucket(BucketId source) {
        return new EraseObject(
                erase.commandId(),
                source.retained(),
                erase.key(),
                null,
                erase.requestedBy(),
                false,
                RequestOrigin.CLONES);
    }

    private List<Entry> entries() {
        return clones.entries(erase.bucket(), erase.key()).stream().filter(this::isErased).toList();
    }

    private boolean isErased(Entry entry) {
        RetainedRow object = entry.object();
        Located stored = clones.retained(entry);
        VersionName name = erase.version();
        return object != null
                && stored != null
                && (name == null
                        || name.equals(object.name())
                        || name.equals(object.origin())
                        || erasedIds.contains(object.origin().id())
                        || dataKeys(stored.row()).anyMatch(erasedDataKeys::contains));
    }

    /**
     * Identifies the uses of data keys. A copy is erased on its own, although it has the same keys.
     */
    private static Stream<String> dataKeys(ObjectRow row) {
        ObjectBody body = SharedObjects.shared(row.version().body());
        return body instanceof ObjectBody.Streamed streamed
                ? streamed.streams().stream()
                        .map(one -> one.key().noncePrefix().toHex() + " " + one.copyId())
                : body.dataKeys().stream().map(key -> key.noncePrefix().toHex());
    }
}
