package io.cyxcloud.placement.object;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Clone;
import io.cyxcloud.events.value.CloneState;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.object.core.SharedObjects;
import io.cyxcloud.placement.row.CloneBaseRow;
import io.cyxcloud.placement.row.ClonesRow;
import io.cyxcloud.placement.row.RetainedRow;
import io.cyxcloud.placement.row.RulesRow;
import io.cyxcloud.placement.store.Rows;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Stores the snapshots and forks of one partition, and resolves their keys.
 *
 * <p>A clone starts without rows, and reads its source's current objects. Before the source first
 * changes a key after a cut, it writes an <i>entry</i> with the key's old state. The entry serves
 * all cuts since the key's previous entry, so a lookup takes one seek however many clones there
 * are. Its object is an ordinary version in the source's {@link BucketId#retained} bucket.
 */
final class CloneTables {
    static final AvroCodec<ClonesRow> CLONES = AvroCodec.strict(ClonesRow.class);
    private static final AvroCodec<CloneBaseRow> BASE = AvroCodec.strict(CloneBaseRow.class);
    private static final AvroCodec<RetainedRow> RETAINED = AvroCodec.strict(RetainedRow.class);

    /** A key's state at the cuts up to a sequence. The object is null if the key had none. */
    record Entry(BucketId source, String key, long sequence, @Nullable RetainedRow object) {
        static Entry of(Bytes at, byte[] value) {
            return new Entry(
                    ObjectKeys.bucketOf(at),
                    ObjectKeys.escapedKey(at, Long.BYTES),
                    ByteBuffer.wrap(at.get()).getLong(at.get().length - Long.BYTES),
                    value.length == 0 ? null : RETAINED.decode(value));
        }

        Entry with(@Nullable RetainedRow other) {
            return new Entry(source, key, sequence, other);
        }

        Bytes rowKey() {
            return ObjectKeys.retained(source, key, sequence);
        }

        long chargedBytes() {
            return object != null && object.charged() ? object.sizeBytes() : 0;
        }
    }

    /** An object as a bucket shows it, including inline bytes, and where its rows are. */
    record Located(ObjectRow row, BucketId bucket, ExactVersion stored) {}

    private final Rows rows;
    private final VersionTables versions;
    private final StoredSizes sizes;

    CloneTables(Rows rows) {
        this.rows = rows;
        this.versions = new VersionTables(rows);
        this.sizes = new StoredSizes(rows);
    }

    ClonesRow of(BucketId source) {
        ClonesRow row = rows.findCached(CLONES, ObjectKeys.ofBucket('C', source));
        return row == null ? ClonesRow.NONE : row;
    }

    /** Returns null unless the id is that of an existing clone. */
    @Nullable CloneBaseRow base(BucketId clone) {
        return rows.findCached(BASE, ObjectKeys.ofBucket('B', clone));
    }

    int depth(BucketId bucket) {
        CloneBaseRow base = base(bucket);
        return base == null ? 0 : base.depth();
    }

    boolean hasSnapshots(BucketId source) {
        return of(source).clones().stream()
                .anyMatch(one -> one.id().isSnapshot() && one.state() != CloneState.DROPPED);
    }

    void add(Clone clone, long historyMs) {
        BucketId source = clone.source();
        ClonesRow known = of(source);
        if (known.lastSequence() == 0) {
            rows.put(
                    ObjectTables.RULES,
                    ObjectKeys.rules(source.retained()),
                    new RulesRow(new BucketRules(1, BucketVersioning.ENABLED, false, null)));
        }
        rows.put(
                CLONES,
                ObjectKeys.ofBucket('C', source),
                new ClonesRow(
                        Stream.concat(known.clones().stream(), Stream.of(clone)).toList(),
                        Math.max(known.lastSequence(), clone.sequence())));
        rows.put(
                BASE,
                ObjectKeys.ofBucket('B', clone.id()),
                new CloneBaseRow(source, clone.sequence(), historyMs, depth(source) + 1));
    }

    /** Returns a child's copy of a row of clones. Only the first partition confirms clones. */
    static byte[] forChild(byte[] row) {
        ClonesRow known = CLONES.decode(row);
        List<Clone> clones = new ArrayList<>(known.clones());
        clones.replaceAll(
                one -> one.state() == CloneState.READY ? one.withState(CloneState.CUT) : one);
        return CLONES.encode(new ClonesRow(clones, known.lastSequence()));
    }

    void update(Clone clone) {
        replace(clone, List.of(clone));
        if (clone.state() == CloneState.DROPPED) {
            rows.drop(ObjectKeys.ofBucket('B', clone.id()));
            rows.drop(ObjectKeys.ofBucket('D', clone.id()));
            sizes.dropUnused(clone.id());
        }
    }

    void remove(Clone clone) {
        replace(clone, List.of());
        sizes.dropUnused(clone.id());
        rows.drop(ObjectKeys.ofBucket('D', clone.id()));
    }

    private void replace(Clone clone, List<Clone> with) {
        ClonesRow known = of(clone.source());
        rows.put(
                CLONES,
                ObjectKeys.ofBucket('C', clone.source()),
                new ClonesRow(
                        known.clones().stream()
                                .flatMap(one ->
                                        one.id().equals(clone.id())
                                                ? with.stream()
                                                : Stream.of(one))
                                .toList(),
                        known.lastSequence()));
    }

    /** Returns whether a fork has its own rows for a key that it inherited, or has deleted them. */
    boolean isOverridden(BucketId clone, String key) {
        return !clone.isSnapshot() && rows.findBytes(ObjectKeys.ofKey('w', clone, key)) != null;
    }

    void override(BucketId fork, String key) {
        rows.mark(ObjectKeys.ofKey('w', fork, key));
    }

    /** Records that a fork has its own object only because the source's was purged. */
    void markSpared(BucketId fork, String key) {
        VersionId id = Objects.requireNonNull(current(fork, key)).row().id();
        rows.putBytes(ObjectKeys.ofKey('w', fork, key), bytes(id));
    }

    /** Returns the object of {@link #markSpared} if it is still the fork's current one, or null. */
    @Nullable VersionId spared(BucketId fork, String key) {
        byte[] mark = rows.findBytes(ObjectKeys.ofKey('w', fork, key));
        ObjectRow row = mark == null || mark.length == 0 ? null : versions.current(fork, key);
        return row != null && Arrays.equals(mark, bytes(row.id())) ? row.id() : null;
    }

    private static byte[] bytes(VersionId id) {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(id.value().getMostSignificantBits())
                .putLong(id.value().getLeastSignificantBits())
                .array();
    }

    /** Returns the entry that serves a cut, or null if the key has not changed since. */
    @Nullable Entry entryAt(BucketId source, String key, long sequence) {
        Entry[] found = {null};
        rows.scan(
                ObjectKeys.retained(source, key, sequence),
                ObjectKeys.retained(source, key, Long.MAX_VALUE),
                (at, value) -> {
                    found[0] = Entry.of(at, value);
                    return false;
                });
        return found[0];
    }

    @Nullable Entry entryBefore(BucketId source, String key, long sequence) {
        Entry[] found = {null};
        rows.scanBackward(
                ObjectKeys.retained(source, key, 0),
                ObjectKeys.retained(source, key, sequence),
                (at, value) -> {
                    found[0] = Entry.of(at, value);
                    return false;
                });
        return found[0];
    }

    /** Returns a key's entries, oldest first. There is at most one for each clone. */
    List<Entry> entries(BucketId source, String key) {
        List<Entry> found = new ArrayList<>();
        rows.scan(
                ObjectKeys.retained(source, key, 0),
                ObjectKeys.retained(source, key, Long.MAX_VALUE),
                (at, value) -> found.add(Entry.of(at, value)));
        return found;
    }

    /** Returns the clones that read an entry. */
    List<Clone> readers(Entry entry) {
        Entry previous = entryBefore(entry.source(), entry.key(), entry.sequence());
        long after = previous == null ? 0 : previous.sequence();
        return of(entry.source()).clones().stream()
                .filter(one ->
                        one.state() != CloneState.DROPPED
                                && one.sequence() > after
                                && one.sequence() <= entry.sequence()
                                && !isOverridden(one.id(), entry.key()))
                .toList();
    }

    /** Returns the clones that read the source's current state of a key. */
    List<Clone> readersOfCurrent(BucketId source, String key) {
        return readers(new Entry(source, key, Long.MAX_VALUE, null));
    }

    /** Returns whether the source still has the version that an object was retained from. */
    boolean hasOrigin(BucketId source, String key, RetainedRow object) {
        return versions.exists(source, key, object.origin());
    }

    /** Replaces an entry, or removes it if {@code after} is null. */
    void write(Entry before, @Nullable Entry after) {
        if (after == null) {
            rows.drop(before.rowKey());
        } else if (after.object() == null) {
            rows.mark(after.rowKey());
        } else {
            rows.put(RETAINED, after.rowKey(), after.object());
        }
    }

    /** Returns the object that a clone reads from its source, or null. */
    @Nullable Located inherited(BucketId clone, String key) {
        CloneBaseRow base = base(clone);
        if (base == null || isOverridden(clone, key)) {
            return null;
        }
        Located found = atCut(base, key);
        return found == null
                ? null
                : new Located(
                        SharedObjects.inClone(found.row(), clone, base),
                        found.bucket(),
                        found.stored());
    }

    /** Returns an object as the source had it at a cut, or null. */
    @Nullable Located atCut(CloneBaseRow base, String key) {
        Entry entry = entryAt(base.source(), key, base.sequence());
        return entry == null ? current(base.source(), key) : retained(entry);
    }

    /** Returns a bucket's current object, which it may have inherited, or null. */
    @Nullable Located current(BucketId bucket, String key) {
        return versions.find(bucket, key, null) instanceof ObjectRow row
                ? new Located(row, bucket, new ExactVersion(row.sequence(), row.id()))
                : inherited(bucket, key);
    }

    /**
     * Returns an entry's object with the ids that it had in the source, or null. Its time of change
     * identifies the entry, so that listings differ even if only its encryption or annotations do.
     */
    @Nullable Located retained(Entry entry) {
        RetainedRow object = entry.object();
        if (object == null) {
            return null;
        }
        var stored = new ExactVersion(entry.sequence(), object.id());
        BucketId hidden = entry.source().retained();
        if (!(versions.find(hidden, entry.key(), stored) instanceof ObjectRow row)) {
            throw new IllegalStateException("the retained object of " + entry + " is missing");
        }
        return new Located(
                SharedObjects.knownAs(
                        SharedObjects.renamed(
                                row,
                                object.origin().id(),
                                object.origin().sequence(),
                                -entry.sequence()),
                        object.name()),
                hidden,
                stored);
    }

    List<AnnotationRow> annotations(Located object, String key) {
        return versions.annotations().allWithBytes(object.bucket(), key, object.stored().id());
    }
}
