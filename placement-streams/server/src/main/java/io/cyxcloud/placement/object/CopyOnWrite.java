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
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.object.CloneTables.Entry;
import io.cyxcloud.placement.object.CloneTables.Located;
import io.cyxcloud.placement.object.core.ObjectFold;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.object.core.SharedObjects;
import io.cyxcloud.placement.row.CloneBaseRow;
import io.cyxcloud.placement.row.ClonesRow;
import io.cyxcloud.placement.row.RetainedRow;
import java.util.List;
import java.util.Objects;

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
        commit(fork, key, object.row(), object);
        StoredSize countedTwice = StoredSize.NONE.minus(StoredSizes.ofObject(object.row()));
        sizes.add(fork, countedTwice, countedTwice);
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
        List<Clone> readers = clones.readersOfCurrent(source, key);
        if (!readers.isEmpty()) {
            var entry = new Entry(source, key, all.lastSequence(), null);
            clones.write(entry, row == null ? entry : entry.with(share(entry, readers)));
        } else if (next == null) {
            // Otherwise each temporary key would leave a row for as long as a clone exists.
            Entry last = clones.entryBefore(source, key, Long.MAX_VALUE);
            if (last != null && last.object() == null) {
                clones.write(last, null);
            }
        }
    }

    private RetainedRow share(Entry entry, List<Clone> readers) {
        Located object = Objects.requireNonNull(clones.current(entry.source(), entry.key()));
        ObjectRow row = object.row();
        BucketId hidden = entry.source().retained();
        VersionId id = SharedObjects.derivedId(hidden.value(), row.id(), entry.sequence());
        commit(
                hidden,
                entry.key(),
                SharedObjects.renamed(row, id, entry.sequence(), effects.at().timeMs()),
                object);
        return new RetainedRow(
                id, object.stored(), row.name(), row.version().sizeBytes(), hasSnapshot(readers));
    }

    private void commit(BucketId bucket, String key, ObjectRow row, Located original) {
        effects.applyDerived(
                bucket,
                key,
                new ExactVersion(row.sequence(), row.id()),
                SharedObjects.commit(bucket, key, row, clones.annotations(original, key)),
                row.sinceMs());
    }

    /**
     * Removes an entry that has lost its last reader, or stops charging one that only forks read.
     */
    void settle(Entry entry) {
        List<Clone> readers = clones.readers(entry);
        RetainedRow object = entry.object();
        if (readers.isEmpty()) {
            clones.write(entry, null);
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
        } else if (object != null && object.charged() && !hasSnapshot(readers)) {
            clones.write(entry, entry.with(object.uncharged()));
        }
    }

    private static boolean hasSnapshot(List<Clone> readers) {
        return readers.stream().anyMatch(one -> one.id().isSnapshot());
    }
}
