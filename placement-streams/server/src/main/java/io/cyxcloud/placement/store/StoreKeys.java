package io.cyxcloud.placement.store;

import java.util.Arrays;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Builds the keys of the rows that are not specific to one aggregate's tables, and key ranges. The
 * first byte of a key selects the table, so that a partition's rows and its applied offsets share
 * one store, one changelog and one write order. The bucket, object, chunk and identity packages
 * each list their tables in a {@code *Keys} class. Fields are encoded by {@link KeyBuilder}.
 *
 * <pre>
 * 0x00 source                                     offset and checksum of the last record applied
 * 0x00 0x7e                                       offset of the last command that had events
 * 0x00 0x7f                                       offset up to which events were emitted before
 *                                                 this store was created
 * '#'  source(1)                                  rules version of that input, unless the first
 * 'A'                                             responses to recent admin commands
 * 'H'                                             log time of the last command, Unix ms
 * 'R'  partition(4)                               checksum of the references sent to, or received
 *                                                 from, that partition
 * '_'  zeros(16)                                  time of the latest recovery's fence, Unix ms
 * 'm'                                             cluster map
 * </pre>
 */
public final class StoreKeys {
    /** A position index that no source topic uses. */
    private static final int EMITTED_UP_TO = 0x7f;

    private static final int LAST_EMITTED = 0x7e;

    private StoreKeys() {}

    /** Returns the key of the anchor of the input with this index. */
    public static Bytes position(int source) {
        return Bytes.wrap(new byte[] {0, (byte) source});
    }

    /**
     * Returns the key of the offset up to which events were emitted before this store was created.
     */
    public static Bytes emittedUpTo() {
        return position(EMITTED_UP_TO);
    }

    /** The zeros let {@link EmptyPrefixes} spare a log that was never recovered the lookups. */
    public static Bytes recoveryFence() {
        return new KeyBuilder('_').number(0).number(0).key();
    }

    public static Bytes rules(int source) {
        return new KeyBuilder('#').number(source, 1).key();
    }

    static Bytes time() {
        return table('H');
    }

    public static Bytes lastEmitted() {
        return position(LAST_EMITTED);
    }

    /**
     * Returns whether the row describes the topics that a running task reads and writes, rather
     * than metadata.
     */
    static boolean isTaskBookkeeping(Bytes key) {
        return key.get()[0] == 0;
    }

    public static Bytes referenceChecksum(int otherPartition) {
        return new KeyBuilder('R').number(otherPartition, 4).key();
    }

    public static Bytes adminResponses() {
        return new KeyBuilder('A').key();
    }

    public static Bytes clusterMap() {
        return new KeyBuilder('m').key();
    }

    public static Bytes table(char table) {
        return new KeyBuilder(table).key();
    }

    /** Returns the lowest key that sorts after every key that starts with {@code prefix}. */
    public static Bytes after(Bytes prefix) {
        byte[] end = prefix.get().clone();
        int last = end.length - 1;
        while (end[last] == (byte) 0xFF) {
            last--; // Terminates, because the table byte is ASCII.
        }
        end[last]++;
        return Bytes.wrap(Arrays.copyOf(end, last + 1));
    }

    /** Returns where a scan that starts at {@code from} continues after a client's cursor. */
    public static Bytes resume(Bytes from, io.cyxcloud.events.value.Bytes cursor) {
        Bytes next = next(Bytes.wrap(cursor.toArray()));
        return next.compareTo(from) > 0 ? next : from;
    }

    /** Returns the cursor for the rows after a key, or an empty one for null. */
    public static io.cyxcloud.events.value.Bytes cursor(@Nullable Bytes last) {
        return io.cyxcloud.events.value.Bytes.copyOf(last == null ? new byte[0] : last.get());
    }

    /** Returns the immediate successor of a key. */
    public static Bytes next(Bytes key) {
        return Bytes.wrap(Arrays.copyOf(key.get(), key.get().length + 1));
    }
}
