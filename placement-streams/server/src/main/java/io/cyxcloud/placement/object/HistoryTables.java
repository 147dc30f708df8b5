package io.cyxcloud.placement.object;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.row.ProposalsRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Stores the formerly current rows of one partition in {@link Rows}. Each row holds the log time at
 * which it became current, and its key holds the log time at which it was superseded. The task's
 * thread writes and expires history while it applies commands, so the history is a function of the
 * log.
 */
public final class HistoryTables {
    /** A command adds at most six rows, so dropping this many per command keeps up. */
    public static final int EXPIRED_PER_COMMAND_MAX = 32;

    /** The expiry limit for an idle tick, which is the only command that an idle partition gets. */
    static final int EXPIRED_PER_TICK_MAX = 5_000;

    private static final long UNKNOWN = -1;
    static final AvroCodec<ProposalsRow> PROPOSALS = AvroCodec.strict(ProposalsRow.class);

    private final Rows rows;
    private long oldestMs = UNKNOWN;
    private long expiredMs = UNKNOWN;
    private long trimmedMs = UNKNOWN;
    private long copyFenceMs = UNKNOWN;

    HistoryTables(Rows rows) {
        this.rows = rows;
    }

    /** Forgets what was read before the rows were adopted. */
    void reload() {
        oldestMs = UNKNOWN;
        trimmedMs = UNKNOWN;
        copyFenceMs = UNKNOWN;
    }

    /**
     * Archives a row that this command supersedes. A row that was current for zero time is omitted.
     */
    void archive(BucketId bucket, String key, ObjectRow row, CommandTimestamp until) {
        if (row.sinceMs() < until.timeMs()) {
            Bytes at = ObjectKeys.history(bucket, key, until.timeMs(), until.offset());
            rows.put(VersionTables.OBJECT, at, row);
            scheduleExpiry(at, until);
        }
    }

    /** Stores a row of another table that is needed for the history window from this command on. */
    void retain(Bytes key, byte[] row, CommandTimestamp until) {
        rows.putBytes(key, row);
        scheduleExpiry(key, until);
    }

    /** Gives the history rows of a version another body, unless they have their own streams. */
    void replaceBody(
            BucketId bucket,
            String key,
            VersionId version,
            Streamed body,
            @Nullable Encryption encryption) {
        Bytes from = ObjectKeys.historyOfKey(bucket, key);
        Map<Bytes, ObjectRow> changed = new TreeMap<>();
        rows.scan(
                from,
                StoreKeys.after(from),
                (at, bytes) -> {
                    ObjectRow row = VersionTables.OBJECT.decode(bytes);
                    if (row.id().equals(version) && !(row.version().body() instanceof Streamed)) {
                        changed.put(
                                at,
                                row.withVersion(
                                        row.version()
                                                .withBody(body)
                                                .withAttributes(
                                                        old -> old.withEncryption(encryption))));
                    }
                    return true;
                });
        changed.forEach((at, row) -> rows.put(VersionTables.OBJECT, at, row));
    }

    /**
     * Returns the superseded row that was current at {@code timeMs}, without inline bytes, or null.
     */
    @Nullable ObjectRow find(BucketId bucket, String key, long timeMs) {
        ObjectRow[] found = {null};
        rows.scan(
                ObjectKeys.historyAfter(bucket, key, timeMs),
                StoreKeys.after(ObjectKeys.historyOfKey(bucket, key)),
                (_, row) -> {
                    found[0] = VersionTables.OBJECT.decode(row);
                    return false;
                });
        return found[0] == null || found[0].sinceMs() > timeMs ? null : found[0];
    }

    /**
     * Returns the version of {@code past}, which was current at {@code timeMs} (Unix ms), as it was
     * just before it was overwritten or deleted. Reads one row per change of that version.
     */
    ObjectRow lastState(BucketId bucket, String key, ObjectRow past, long timeMs) {
        ObjectRow[] last = {past};
        rows.scan(
                ObjectKeys.historyAfter(bucket, key, timeMs),
                StoreKeys.after(ObjectKeys.historyOfKey(bucket, key)),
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

    /** Returns the history time at which a key's last row was superseded, or 0 if it has none. */
    long supersededMs(BucketId bucket, String key) {
        Bytes from = ObjectKeys.historyOfKey(bucket, key);
        long[] untilMs = {0};
        rows.scanBackward(
                from,
                StoreKeys.after(from),
                (at, _) -> {
                    untilMs[0] = ObjectKeys.historyUntilMs(at);
                    return false;
                });
        return untilMs[0];
    }

    /** Returns up to {@code rowsMax} history rows of a key, oldest first, without inline bytes. */
    List<ObjectRow> rows(BucketId bucket, String key, int rowsMax) {
        Bytes from = ObjectKeys.historyOfKey(bucket, key);
        return rows.list(
                from, StoreKeys.after(from), rowsMax, (_, row) -> VersionTables.OBJECT.decode(row));
    }

    /**
     * Purges versions of a key. The purge time is written first and kept, so that a reader that
     * finds no row can report why. The rows' expiry index entries remain until their regular expiry
     * time.
     */
    void purgeVersions(BucketId bucket, String key, Set<VersionId> versions, long atMs) {
        rows.putBytes(
                ObjectKeys.purged(bucket, key),
                ByteBuffer.allocate(Long.BYTES).putLong(atMs).array());
        Bytes from = ObjectKeys.historyOfKey(bucket, key);
        List<Bytes> purgedKeys = new ArrayList<>();
        rows.scan(
                from,
                StoreKeys.after(from),
                (at, row) -> {
                    if (versions.contains(VersionTables.OBJECT.decode(row).id())) {
                        purgedKeys.add(at);
                    }
                    return true;
                });
        // Any purge covers all removed annotations of the key.
        Bytes annotations = ObjectKeys.ofKey('h', bucket, key);
        rows.scan(annotations, StoreKeys.after(annotations), (at, _) -> purgedKeys.add(at));
        purgedKeys.forEach(rows::drop);
        versions.forEach(version -> rows.drop(ObjectKeys.removed(bucket, key, version)));
    }

    /** Returns the log time of the key's latest purge in Unix ms, or 0 if there was none. */
    long purgedMs(BucketId bucket, String key) {
        byte[] atMs = rows.findBytes(ObjectKeys.purged(bucket, key));
        return atMs == null ? 0 : ByteBuffer.wrap(atMs).getLong();
    }

    /**
     * Drops up to {@code rowsMax} rows that were superseded before the cutoff, oldest first. The
     * scan starts at the oldest live row to skip the tombstones of earlier steps. The cutoff is
     * written before rows are deleted, so a reader that checks it after a read can detect a missed
     * row.
     */
    public void expire(long windowStartMs, int rowsMax) {
        long beforeMs = Math.max(windowStartMs, trimmedBeforeMs());
        expiredMs = beforeMs;
        if (oldestMs >= beforeMs) {
            return;
        }
        List<Bytes> due = new ArrayList<>();
        long[] nextMs = {Long.MAX_VALUE};
        rows.scan(
                ObjectKeys.expiryEntriesBefore(Math.max(0, oldestMs)),
                StoreKeys.after(StoreKeys.table('x')),
                (key, _) -> {
                    long untilMs = ObjectKeys.expiryEntryUntilMs(key);
                    if (untilMs >= beforeMs || due.size() == rowsMax) {
                        nextMs[0] = untilMs;
                        return false;
                    }
                    return due.add(key);
                });
        // The cutoff never decreases, because a temporarily shorter window has deleted streams
        // permanently.
        if (!due.isEmpty() && beforeMs > completeFromMs()) {
            rows.putBytes(
                    ObjectKeys.expiredBefore(),
                    ByteBuffer.allocate(Long.BYTES).putLong(beforeMs).array());
        }
        for (Bytes key : due) {
            rows.drop(ObjectKeys.expiryEntryTarget(key));
            rows.drop(key);
        }
        oldestMs = nextMs[0];
    }

    /** Returns whether the last {@link #expire} stopped at its limit. */
    boolean isExpiryBehind() {
        return oldestMs < expiredMs;
    }

    /** Returns whether {@link #expire} has rows left to drop. Scans over earlier tombstones. */
    boolean hasExpired(long windowStartMs) {
        long beforeMs = Math.max(windowStartMs, time(ObjectKeys.trimmedBefore()));
        boolean[] found = {false};
        if (beforeMs > 0) {
            rows.scan(
                    ObjectKeys.expiryEntriesBefore(0),
                    ObjectKeys.expiryEntriesBefore(beforeMs),
                    (_, _) -> {
                        found[0] = true;
                        return false;
                    });
        }
        return found[0];
    }

    /**
     * Returns the log time from which the history is complete in Unix ms, or 0 if nothing was ever
     * dropped. It may be later than the current window implies, because a shorter window may have
     * deleted streams earlier.
     */
    long completeFromMs() {
        return Math.max(time(ObjectKeys.expiredBefore()), time(ObjectKeys.trimmedBefore()));
    }

    /** Makes history before a log time unreadable at once; {@link #expire} drops its rows. */
    void trim(long beforeMs) {
        if (beforeMs > trimmedBeforeMs()) {
            trimmedMs = beforeMs;
            rows.putBytes(
                    ObjectKeys.trimmedBefore(),
                    ByteBuffer.allocate(Long.BYTES).putLong(beforeMs).array());
        }
    }

    /**
     * Returns the latest cutoff of any trim in Unix ms, or 0 if there was none. Call it only from
     * the task's thread.
     */
    long trimmedBeforeMs() {
        if (trimmedMs == UNKNOWN) {
            trimmedMs = time(ObjectKeys.trimmedBefore());
        }
        return trimmedMs;
    }

    /** Stores the time of a trim or a purge step, which ends all earlier copy leases. */
    void fenceCopies(long timeMs) {
        rows.putBytes(
                ObjectKeys.copyFence(), ByteBuffer.allocate(Long.BYTES).putLong(timeMs).array());
        copyFenceMs = timeMs;
    }

    /** Returns the time of {@link #fenceCopies}, or 0. Call it only from the task's thread. */
    long copyFenceMs() {
        if (copyFenceMs == UNKNOWN) {
            copyFenceMs = time(ObjectKeys.copyFence());
        }
        return copyFenceMs;
    }

    ProposalsRow proposals() {
        ProposalsRow row = rows.find(PROPOSALS, ObjectKeys.proposals());
        return row == null ? ProposalsRow.EMPTY : row;
    }

    void store(ProposalsRow proposals) {
        rows.put(PROPOSALS, ObjectKeys.proposals(), proposals);
    }

    private long time(Bytes key) {
        byte[] ms = rows.findBytes(key);
        return ms == null ? 0 : ByteBuffer.wrap(ms).getLong();
    }

    private void scheduleExpiry(Bytes row, CommandTimestamp until) {
        rows.mark(ObjectKeys.expiryEntry(until.timeMs(), row));
        if (oldestMs > until.timeMs()) {
            oldestMs = until.timeMs();
        }
    }
}
