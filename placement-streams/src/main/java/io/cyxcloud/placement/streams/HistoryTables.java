package io.cyxcloud.placement.streams;

import io.cyxcloud.events.state.ObjectRow;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.VersionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * What was current in one partition and is no longer, on {@link Rows}: each row with the time since
 * when it was (in the row) and until when (in its key), in the log's time. Written and purged by
 * the task's thread, as commands are applied, so that it is a function of the log.
 */
final class HistoryTables {
    /** Of what is superseded by one command at most two rows: several times as many may go. */
    static final int PURGED_PER_COMMAND_MAX = 32;

    /** Where nobody writes, time itself has the past go. */
    static final int PURGED_PER_TIME_MAX = 5_000;

    private static final long UNKNOWN = -1;

    private final Rows rows;
    private long oldestMs = UNKNOWN;
    private long trimmedMs = UNKNOWN;

    HistoryTables(Rows rows) {
        this.rows = rows;
    }

    /** The row was current until this command; one that was for no time at all is left out. */
    void keep(BucketId bucket, String key, ObjectRow row, CommandMoment until) {
        if (row.sinceMs() < until.timeMs()) {
            Bytes at = StoreKeys.history(bucket, key, until.timeMs(), until.offset());
            rows.put(VersionTables.OBJECT, at, row);
            remember(at, until);
        }
    }

    /** The sealed bytes of a version that this command ends. */
    void keepBytes(
            BucketId bucket, String key, VersionId version, byte[] sealed, CommandMoment until) {
        Bytes at = StoreKeys.pastBytes(bucket, key, version);
        rows.putBytes(at, sealed);
        remember(at, until);
    }

    /** What was current at a time, if it is no longer; without an inline body's bytes. */
    @Nullable ObjectRow find(BucketId bucket, String key, long timeMs) {
        ObjectRow[] found = {null};
        rows.scan(
                StoreKeys.historyAfter(bucket, key, timeMs),
                StoreKeys.after(StoreKeys.historyOfKey(bucket, key)),
                (_, row) -> {
                    found[0] = VersionTables.OBJECT.decode(row);
                    return false;
                });
        return found[0] == null || found[0].sinceMs() > timeMs ? null : found[0];
    }

    /**
     * The version of {@code past}, which was current at {@code timeMs} (Unix ms), as it was just
     * before it was overwritten or deleted. Reads one row per change of that version.
     */
    ObjectRow lastState(BucketId bucket, String key, ObjectRow past, long timeMs) {
        ObjectRow[] last = {past};
        rows.scan(
                StoreKeys.historyAfter(bucket, key, timeMs),
                StoreKeys.after(StoreKeys.historyOfKey(bucket, key)),
                (_, bytes) -> {
                    ObjectRow row = VersionTables.OBJECT.decode(bytes);
                    boolean sameVersion = row.id().equals(past.id());
                    if (sameVersion) {
                        last[0] = row;
                    }
                    return sameVersion;
                });
        return last[0];
    }

    byte @Nullable [] bytes(BucketId bucket, String key, VersionId version) {
        return rows.findBytes(StoreKeys.pastBytes(bucket, key, version));
    }

    /** Everything of a key, the oldest first; without inline bodies' bytes. */
    List<ObjectRow> rows(BucketId bucket, String key, int rowsMax) {
        Bytes from = StoreKeys.historyOfKey(bucket, key);
        List<ObjectRow> found = new ArrayList<>();
        rows.scan(
                from,
                StoreKeys.after(from),
                (_, row) -> {
                    found.add(VersionTables.OBJECT.decode(row));
                    return found.size() < rowsMax;
                });
        return found;
    }

    /**
     * Drops versions of a key. That something was erased is written first, and stays: whoever finds
     * nothing knows why. What marks the rows to be forgotten goes when they would have been.
     */
    void erase(BucketId bucket, String key, Set<VersionId> versions, long atMs) {
        rows.putBytes(
                StoreKeys.erased(bucket, key),
                ByteBuffer.allocate(Long.BYTES).putLong(atMs).array());
        Bytes from = StoreKeys.historyOfKey(bucket, key);
        List<Bytes> gone = new ArrayList<>();
        rows.scan(
                from,
                StoreKeys.after(from),
                (at, row) -> {
                    if (versions.contains(VersionTables.OBJECT.decode(row).id())) {
                        gone.add(at);
                    }
                    return true;
                });
        gone.forEach(rows::drop);
        versions.forEach(version -> rows.drop(StoreKeys.pastBytes(bucket, key, version)));
    }

    /** When something of the key was erased last, by the log's time, Unix ms; 0 for never. */
    long erasedMs(BucketId bucket, String key) {
        byte[] atMs = rows.findBytes(StoreKeys.erased(bucket, key));
        return atMs == null ? 0 : ByteBuffer.wrap(atMs).getLong();
    }

    /**
     * Forgets some of what was superseded before a time, the oldest first. It begins at the oldest
     * row there is: before that lie the traces of what was forgotten, which a scan would wade
     * through. Before when it forgets is written first, so that whoever looks at that after a read
     * knows whether the read missed a row.
     */
    void purge(long horizonStartMs, int rowsMax) {
        long beforeMs = Math.max(horizonStartMs, trimmedBeforeMs());
        if (oldestMs >= beforeMs) {
            return;
        }
        List<Bytes> due = new ArrayList<>();
        long[] nextMs = {Long.MAX_VALUE};
        rows.scan(
                StoreKeys.forgottenBefore(Math.max(0, oldestMs)),
                StoreKeys.after(StoreKeys.table('x')),
                (key, _) -> {
                    long untilMs = StoreKeys.forgottenUntilMs(key);
                    if (untilMs >= beforeMs || due.size() == rowsMax) {
                        nextMs[0] = untilMs;
                        return false;
                    }
                    return due.add(key);
                });
        // a shorter horizon that was in force for a while has had streams deleted for good
        if (!due.isEmpty() && beforeMs > wholeFromMs()) {
            rows.putBytes(
                    StoreKeys.purgedBefore(),
                    ByteBuffer.allocate(Long.BYTES).putLong(beforeMs).array());
        }
        for (Bytes key : due) {
            rows.drop(StoreKeys.forgottenRow(key));
            rows.drop(key);
        }
        oldestMs = nextMs[0];
    }

    /**
     * Since when nothing is missing, in the log's time, Unix ms; 0 when nothing was ever forgotten.
     * A shorter horizon than that of today may have been in force; the streams of what was released
     * before are gone with it.
     */
    long wholeFromMs() {
        return Math.max(time(StoreKeys.purgedBefore()), time(StoreKeys.trimmedBefore()));
    }

    /** Makes history before a log time unreadable at once; {@link #purge} drops its rows. */
    void trim(long beforeMs) {
        if (beforeMs > trimmedBeforeMs()) {
            trimmedMs = beforeMs;
            rows.putBytes(
                    StoreKeys.trimmedBefore(),
                    ByteBuffer.allocate(Long.BYTES).putLong(beforeMs).array());
        }
    }

    /** The latest cutoff of any trim, Unix ms; 0 if there was none. For the task's thread. */
    long trimmedBeforeMs() {
        if (trimmedMs == UNKNOWN) {
            trimmedMs = time(StoreKeys.trimmedBefore());
        }
        return trimmedMs;
    }

    private long time(Bytes key) {
        byte[] ms = rows.findBytes(key);
        return ms == null ? 0 : ByteBuffer.wrap(ms).getLong();
    }

    private void remember(Bytes row, CommandMoment until) {
        rows.mark(StoreKeys.forgotten(until.timeMs(), row));
        if (oldestMs > until.timeMs()) {
            oldestMs = until.timeMs();
        }
    }
}
