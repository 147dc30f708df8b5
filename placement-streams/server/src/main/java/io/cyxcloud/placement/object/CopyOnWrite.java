package io.cyxcloud.placement.object;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.RecordReplication;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.ObjectCommand.RewrapKeys;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.AnnotationsChanged;
import io.cyxcloud.events.object.ObjectEvent.ObjectDeleted;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Clone;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.object.CloneTables.Entry;
import io.cyxcloud.placement.object.CloneTables.Located;
import io.cyxcloud.placement.object.core.ObjectFold;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.object.core.SharedObjects;
import io.cyxcloud.placement.row.CloneBaseRow;
import io.cyxcloud.placement.row.ClonesRow;
import io.cyxcloud.placement.row.RetainedRow;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Keeps a bucket and its clones apart when one of them changes a key. For one command. */
record CopyOnWrite(CloneTables clones, StoredSizes sizes, CommandEffects effects) {

    /** Returns whether a command only moves or rewraps bytes, which all clones then share. */
    static boolean isMaintenance(ObjectCommand command) {
        return command instanceof RelocateData || command instanceof RewrapKeys;
    }

    /** Gives a fork its own rows for a key, if it still inherits it. Readers see no change. */
    void inherit(BucketId fork, String key) {
        CloneBaseRow base = clones.base(fork);
        Located object = clones.inherited(fork, key);
        if (base == null || object == null) {
            return;
        }
        var countedTwice = new StoredSize(-1, -commit(fork, key, object.row(), object));
        effects.addInheritedSize(fork, countedTwice);
        clones.override(fork, key);
        Entry entry = clones.entryAt(base.source(), key, base.sequence());
        if (entry != null) {
            settle(entry);
        }
    }

    /**
     * Retains the key's current state if the events change it and a clone reads it. Call it before
     * they are applied.
     */
    void retain(ForKey command, ObjectState before, List<ObjectEvent> events) {
        BucketId source = command.bucket();
        String key = command.key();
        ClonesRow all = clones.of(source);
        if (all.clones().isEmpty()
                || isMaintenance(command)
                || command instanceof RecordReplication) {
            return;
        }
        ObjectRow row = before.row();
        ObjectRow next = ObjectFold.apply(before, events).row();
        if (Objects.equals(row, next)
                && events.stream()
                        .noneMatch(event ->
                                row != null
                                        && event instanceof AnnotationsChanged changed
                                        && changed.version().equals(row.id()))) {
            return;
        }
        if (!clones.readersOfCurrent(source, key).isEmpty()) {
            var entry = new Entry(source, key, all.lastSequence(), null);
            write(entry, row == null ? entry : entry.with(share(entry)));
        } else if (next == null) {
            // Otherwise each temporary key would leave a row for as long as a clone exists.
            Entry last = clones.entryBefore(source, key, Long.MAX_VALUE);
            if (last != null && last.object() == null) {
                write(last, null);
            }
        }
    }

    private RetainedRow share(Entry entry) {
        Located object = Objects.requireNonNull(clones.current(entry.source(), entry.key()));
        ObjectRow row = object.row();
        BucketId hidden = entry.source().retained();
        VersionId id = SharedObjects.derivedId(hidden.value(), row.id(), entry.sequence());
        ObjectRow retained =
                SharedObjects.renamed(row, id, entry.sequence(), effects.at().timeMs());
        long sizeBytes = commit(hidden, entry.key(), retained, object);
        return new RetainedRow(id, object.stored(), row.name(), sizeBytes, false);
    }

    /** Returns the size of the new object and its annotations. */
    private long commit(BucketId bucket, String key, ObjectRow row, Located original) {
        List<AnnotationRow> annotations = clones.annotations(original, key);
        effects.applyDerived(
                bucket,
                key,
                new ExactVersion(row.sequence(), row.id()),
                SharedObjects.commit(bucket, key, row, annotations),
                row.sinceMs());
        return row.version().sizeBytes()
                + annotations.stream().mapToLong(one -> one.annotation().sizeBytes()).sum();
    }

    /**
     * Removes an entry that has lost its last reader, or stops charging one that only forks read.
     */
    void settle(Entry entry) {
        List<Clone> readers = clones.readers(entry);
        RetainedRow object = entry.object();
        if (readers.isEmpty()) {
            write(entry, null);
            if (object != null) {
                BucketId hidden = entry.source().retained();
                effects.applyDerived(
                        hidden,
                        entry.key(),
                        new ExactVersion(entry.sequence(), object.id()),
                        List.of(
                                new ObjectDeleted(
                                        hidden,
                                        entry.key(),
                                        object.id(),
                                        effects.at().logMs(),
                                        entry.sequence(),
                                        RequestOrigin.CLONES)),
                        effects.at().timeMs());
            }
        }
        if (object != null && object.charged() && !hasSnapshot(readers)) {
            charge(entry.source(), entry.key(), Set.of(object.origin().id()));
        }
    }

    /**
     * Makes each of some versions count once if the source has deleted it and a snapshot keeps it.
     * A version has several entries if its attributes changed between the snapshots.
     */
    void charge(BucketId source, String key, Set<VersionId> versions) {
        Set<VersionId> charged = new HashSet<>();
        for (Entry entry : clones.entries(source, key)) {
            RetainedRow object = entry.object();
            if (object != null && versions.contains(object.origin().id())) {
                boolean counts =
                        !charged.contains(object.origin().id())
                                && !clones.hasOrigin(source, key, object)
                                && hasSnapshot(clones.readers(entry));
                if (counts) {
                    charged.add(object.origin().id());
                }
                if (counts != object.charged()) {
                    write(entry, entry.with(object.withCharged(counts)));
                }
            }
        }
    }

    /** Replaces an entry, or removes it if {@code after} is null, and updates the source's size. */
    void write(Entry before, @Nullable Entry after) {
        var change =
                new StoredSize(
                        0, (after == null ? 0 : after.chargedBytes()) - before.chargedBytes());
        sizes.add(before.source(), change, StoredSize.NONE);
        effects.addSharedSize(before.source(), change);
        clones.write(before, after);
    }

    private static boolean hasSnapshot(List<Clone> readers) {
        return readers.stream().anyMatch(one -> one.id().isSnapshot());
    }
}
