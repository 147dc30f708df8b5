package io.cyxcloud.placement.checkpoint.core;

import io.cyxcloud.events.log.KeyRange;
import io.cyxcloud.events.value.SystemBucket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Decides which superseded rows must be erased from checkpoints and table files within a bounded
 * time. All others stay until a merge drops them. {@code ObjectKeys} describes the tables.
 *
 * <p>A write does not show whether it replaces a row, so every write counts, except those that
 * store and pack a new object. A version that leaves 'o' always causes a write to another table
 * under the same object key, and that erases all earlier values in 'o'.
 */
public final class Erasure {
    /** The tables that hold no object's bytes, data key, metadata or tags. */
    private static final String HARMLESS = "\0#ABCDEFGHIJKMOPQRSTUVWY_dflnqstwxyz";

    /** The tables of versions, history and purges. Their keys begin with bucket and escaped key. */
    private static final String BY_OBJECT = "Xceghjkmv";

    private static final int BUCKET_END = 1 + 2 * Long.BYTES;

    private Erasure() {}

    /** Passes the keys whose earlier values a write makes due for erasure to the sink. */
    public static void onWrite(
            String store, byte[] key, boolean isDeletion, Consumer<KeyRange> sink) {
        if (store.equals("chunks") || key[0] == 0) {
            return;
        }
        if (!store.equals("objects")) {
            sink.accept(KeyRange.of(key));
        } else if (key[0] == 'i') {
            // The packer deletes the oldest first.
            if (isDeletion && awaitsPacking(store, key)) {
                sink.accept(KeyRange.of(new byte[] {'i'}, key));
            }
        } else if (HARMLESS.indexOf(key[0]) < 0
                && (isDeletion || key[0] != 'o')
                && !isOfBackupFile(key)) {
            sink.accept(KeyRange.of(key));
            if (BY_OBJECT.indexOf(key[0]) >= 0 && key.length > BUCKET_END) {
                sink.accept(KeyRange.of(currentVersion(key)));
            }
        }
    }

    /** Returns whether a row is an inline body. Empty objects sort last, and have no bytes. */
    public static boolean awaitsPacking(String store, byte[] key) {
        return store.equals("objects") && key[0] == 'i' && key[1] != Byte.MAX_VALUE;
    }

    /** Every checkpoint deletes backup files. Their rows reveal nothing without their shards. */
    private static boolean isOfBackupFile(byte[] key) {
        ByteBuffer bytes = ByteBuffer.wrap(key);
        return key.length >= BUCKET_END
                && SystemBucket.ID
                        .value()
                        .equals(new UUID(bytes.getLong(1), bytes.getLong(1 + Long.BYTES)));
    }

    private static byte[] currentVersion(byte[] key) {
        ByteBuffer out =
                ByteBuffer.allocate(key.length).put((byte) 'o').put(key, 1, BUCKET_END - 1);
        for (int at = BUCKET_END;
                at + 1 < key.length && (key[at] != 0 || key[at + 1] != 0);
                at += key[at] == 0 ? 2 : 1) {
            out.put(key[at]);
        }
        return Arrays.copyOf(out.array(), out.position());
    }
}
