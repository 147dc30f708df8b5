package io.cyxcloud.placement.object;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.ObjectCommand.RewrapKeys;
import io.cyxcloud.events.object.ObjectCommand.UpdateEncryption;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.object.core.KeyHistory.FormerPack;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.row.RemovedRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Stores where the bytes of inline and packed versions are. A history row with such a body may be
 * outdated: the version's existing row, or else its {@link RemovedRow}, has the current one. A
 * relocation therefore changes one row, however long the version's history is.
 */
final class BodyTables {
    private static final AvroCodec<RemovedRow> REMOVED = AvroCodec.strict(RemovedRow.class);
    private static final AvroCodec<StoredSize> SIZE = AvroCodec.strict(StoredSize.class);
    private static final Bytes UNPACKED = StoreKeys.table('I');
    private static final Bytes EMPTY_BODIES = ObjectKeys.inlineBefore(Long.MAX_VALUE);

    private final Rows rows;
    private final HistoryTables history;

    BodyTables(Rows rows, HistoryTables history) {
        this.rows = rows;
        this.history = history;
    }

    /** Returns an existing version with its inline bytes loaded, if it has an inline body. */
    ObjectRow withBytes(BucketId bucket, String key, ObjectRow row) {
        if (!(row.version().body() instanceof Inline inline) || inline.ciphertext().size() > 0) {
            return row;
        }
        byte[] ciphertext = rows.findBytes(ObjectKeys.inline(bucket, key, row));
        if (ciphertext == null) {
            throw new IllegalStateException("the inline bytes of " + key + " are missing");
        }
        return row.withBody(inline.withCiphertext(ciphertext));
    }

    static ObjectRow withoutBytes(ObjectRow row) {
        return row.version().body() instanceof Inline inline
                ? row.withBody(inline.withoutCiphertext())
                : row;
    }

    /** Returns a removed version including inline bytes, or null if the history has none. */
    @Nullable RemovedRow removed(BucketId bucket, String key, VersionId version) {
        return rows.find(REMOVED, ObjectKeys.removed(bucket, key, version));
    }

    /** Returns up to {@code rowsMax} removed versions of a key, without inline bytes. */
    List<RemovedRow> removed(BucketId bucket, String key, int rowsMax) {
        Bytes prefix = ObjectKeys.removedOfKey(bucket, key);
        return rows.list(
                prefix,
                StoreKeys.after(prefix),
                rowsMax,
                (_, bytes) -> {
                    RemovedRow one = REMOVED.decode(bytes);
                    return new RemovedRow(withoutBytes(one.row()), one.removedMs());
                });
    }

    /** Returns up to {@code rowsMax} packs that versions of a key were relocated from. */
    List<FormerPack> formerPacks(BucketId bucket, String key, int rowsMax) {
        Bytes prefix = ObjectKeys.formerEntries(bucket, key);
        return rows.list(
                prefix, StoreKeys.after(prefix), rowsMax, (at, _) -> ObjectKeys.formerPack(at));
    }

    /** Returns whether a command leaves the bytes where they are, and rewraps their keys. */
    static boolean changesOnlyKeys(ForKey command) {
        return command instanceof RewrapKeys || command instanceof UpdateEncryption;
    }

    /** Writes the differences between the bodies of two states. */
    void store(ForKey command, ObjectState before, ObjectState after, CommandTimestamp at) {
        BucketId bucket = command.bucket();
        String key = command.key();
        Map<Long, ObjectRow> successors = new HashMap<>();
        for (VersionRow version : after.versions()) {
            if (version instanceof ObjectRow row) {
                successors.put(row.sequence(), row);
            }
        }
        for (VersionRow version : before.versions()) {
            if (!(version instanceof ObjectRow row) || row.version().body() instanceof Streamed) {
                continue;
            }
            ObjectRow successor = successors.get(row.sequence());
            if (successor == null || !successor.id().equals(row.id())) {
                remove(bucket, key, row, after.history().purged().contains(row.id()), at);
            } else if (!changesOnlyKeys(command)
                    && !successor.version().body().equals(row.version().body())) {
                leave(bucket, key, row, successor.version().body(), at);
            }
        }
        for (VersionRow version : after.versions()) {
            // Empty bytes mean that the row was loaded from the store.
            if (version instanceof ObjectRow row
                    && row.version().body() instanceof Inline inline
                    && inline.ciphertext().size() > 0) {
                addInline(bucket, key, row, inline.ciphertext().toArray());
            }
        }
        if (command instanceof RelocateData && !before.history().equals(after.history())) {
            RemovedRow moved = after.history().removed().getFirst();
            rows.put(REMOVED, ObjectKeys.removed(bucket, key, moved.row().id()), moved);
            retainFormerEntry(bucket, key, before.history().removed().getFirst().row(), at);
        }
    }

    /** Gives up the location of a version that no longer exists. */
    void remove(BucketId bucket, String key, ObjectRow row, boolean isPurged, CommandTimestamp at) {
        ObjectRow kept = row;
        if (row.version().body() instanceof Inline inline) {
            byte[] ciphertext = dropInline(bucket, key, row);
            if (ciphertext == null) {
                return;
            }
            kept = row.withBody(inline.withCiphertext(ciphertext));
        }
        if (!isPurged) {
            history.retain(
                    ObjectKeys.removed(bucket, key, row.id()),
                    REMOVED.encode(new RemovedRow(kept, at.logMs())),
                    at);
        }
    }

    /** Gives up the location of an existing version that now has another body. */
    void leave(BucketId bucket, String key, ObjectRow row, ObjectBody to, CommandTimestamp at) {
        if (row.version().body() instanceof Inline) {
            dropInline(bucket, key, row);
        }
        retainFormerEntry(bucket, key, row, at);
        if (to instanceof Streamed streamed) { // It will not get a RemovedRow.
            history.replaceBody(
                    bucket, key, row.id(), streamed, row.version().attributes().encryption());
        }
    }

    /** Writes the inline bytes of a version that has none. */
    void addInline(BucketId bucket, String key, ObjectRow row, byte[] ciphertext) {
        replaceInline(rows, ObjectKeys.inline(bucket, key, row), null, ciphertext);
    }

    private byte @Nullable [] dropInline(BucketId bucket, String key, ObjectRow row) {
        return writeInline(rows, ObjectKeys.inline(bucket, key, row), null);
    }

    /** Writes inline bytes, or drops them for null. Returns the previous ones. */
    static byte @Nullable [] writeInline(Rows rows, Bytes at, byte @Nullable [] after) {
        byte[] before = rows.findBytes(at);
        if (before != null || after != null) {
            replaceInline(rows, at, before, after);
        }
        return before;
    }

    private static void replaceInline(
            Rows rows, Bytes at, byte @Nullable [] before, byte @Nullable [] after) {
        rows.putBytes(at, after);
        if (at.compareTo(EMPTY_BODIES) < 0) { // Empty bodies are never packed.
            rows.put(SIZE, UNPACKED, unpacked(rows).minus(sizeOf(before)).plus(sizeOf(after)));
        }
    }

    private static StoredSize sizeOf(byte @Nullable [] ciphertext) {
        return ciphertext == null ? StoredSize.NONE : new StoredSize(1, ciphertext.length);
    }

    /** Returns the total of the inline bodies that await packing. */
    static StoredSize unpacked(Rows rows) {
        return Objects.requireNonNullElse(rows.find(SIZE, UNPACKED), StoredSize.NONE);
    }

    /** Records the old pack for as long as it may exist, for purges. */
    private void retainFormerEntry(
            BucketId bucket, String key, ObjectRow row, CommandTimestamp at) {
        if (row.version().body() instanceof Packed entry) {
            history.retain(ObjectKeys.formerEntry(bucket, key, entry, row.id()), new byte[0], at);
        }
    }
}
