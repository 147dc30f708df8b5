package io.cyxcloud.placement.object;

import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.ForBucket;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.object.ObjectCommand.StartUpload;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.lifecycle.core.Expirations;
import io.cyxcloud.placement.lifecycle.core.KeySchedule;
import io.cyxcloud.placement.lifecycle.core.LifecyclePrefixes;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.store.KeyBuilder;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the keys of one partition by their {@link KeySchedule due time}, so that expiration and
 * transitions visit no others. A key that no rule will act on has no entry.
 *
 * <p>A change of rules leaves a row for each range of keys that it affects. That command and later
 * idle ticks each index one slice, so a replay has the same rows. A range's value is one byte,
 * which is 1 if the rules changed again during its pass, and the row key at which to continue.
 */
record LifecycleIndex(Rows rows, ObjectTables tables) {
    static final Bytes FIRST = StoreKeys.table('O');
    private static final Bytes RANGES = StoreKeys.table('J');
    private static final int RANGE_OFFSET = 1 + 16;

    /** About ten milliseconds, for which other commands wait. */
    private static final int ROWS_PER_SLICE = 500;

    /** A key in the index. */
    record Entry(Bytes at, BucketId bucket, String key) {}

    /** Returns the end of the entries that are due at a Unix time. */
    static Bytes after(long nowMs) {
        return new KeyBuilder('O').number(nowMs + 1).key();
    }

    /** Returns the expirations that a command may lead to under its bucket's rules. */
    static int expirationsMax(ObjectCommand command, ObjectState state) {
        if (state.lifecycle().rules().isEmpty()) {
            return 0;
        }
        return switch (command) {
            // A version becomes noncurrent, then it expires, and then its delete marker does.
            case CommitObject _, StartUpload _ -> state.rules().isVersioned() ? 3 : 1;
            case DeleteObject _ -> state.rules().isVersioned() ? 1 : 0;
            default -> 0;
        };
    }

    /** Returns entries that are due at a Unix time, from a key of the index on. */
    List<Entry> due(Bytes from, long nowMs, int countMax) {
        return rows.list(
                from,
                after(nowMs),
                countMax,
                (at, _) -> {
                    Bytes withoutTime = suffix(at.get(), Long.BYTES);
                    return new Entry(
                            at,
                            ObjectKeys.bucketOf(withoutTime),
                            ObjectKeys.escapedKey(withoutTime, 0));
                });
    }

    /** Returns whether some keys are still indexed under earlier rules. */
    boolean isOutdated() {
        return !rows.isEmpty(RANGES);
    }

    /** Follows a command whose other rows have been written. */
    void store(ObjectCommand command, ObjectState before, ObjectState after) {
        if (command instanceof IdleTick) {
            advance(RANGES);
        } else if (command instanceof ForKey write) {
            // Without rules, an existing key may still have an entry from earlier ones.
            if (!(after.lifecycle().rules().isEmpty() && before.versions().isEmpty())) {
                update(write.bucket(), write.key(), after.lifecycle(), after.row());
            }
        } else if (command instanceof ForBucket change
                && !before.lifecycle().equals(after.lifecycle())) {
            BucketId bucket = change.bucket();
            for (String prefix : LifecyclePrefixes.changed(before.lifecycle(), after.lifecycle())) {
                invalidate(bucket, ObjectKeys.object(bucket, prefix));
                invalidate(bucket, ObjectKeys.versionsOfPrefix(bucket, prefix));
            }
            advance(ObjectKeys.ofBucket('J', bucket));
        }
    }

    private void update(
            BucketId bucket, String key, Lifecycle lifecycle, @Nullable ObjectRow current) {
        long dueMs =
                KeySchedule.dueMs(
                        lifecycle,
                        key,
                        current,
                        count ->
                                tables.rules(bucket).isVersioned()
                                        ? tables.versions().newest(bucket, key, count)
                                        : List.of());
        Bytes at = ObjectKeys.ofKey('V', bucket, key);
        byte[] stored = rows.findBytes(at);
        long storedMs = stored == null ? Expirations.NEVER : ByteBuffer.wrap(stored).getLong();
        if (dueMs == storedMs) {
            return;
        }
        if (stored != null) {
            rows.drop(entry(storedMs, bucket, key));
        }
        if (dueMs == Expirations.NEVER) {
            rows.drop(at);
        } else {
            rows.mark(entry(dueMs, bucket, key));
            rows.putBytes(at, ByteBuffer.allocate(Long.BYTES).putLong(dueMs).array());
        }
    }

    /** A running pass continues, or frequent changes would keep it from the last keys. */
    private void invalidate(BucketId bucket, Bytes range) {
        Bytes at = new KeyBuilder('J').uuid(bucket.value()).bytes(range.get()).key();
        byte[] running = rows.findBytes(at);
        Bytes next = running == null ? range : suffix(running, 1);
        if (!rows.isEmpty(range)) {
            putRange(at, !next.equals(range), next);
        }
    }

    private void advance(Bytes ranges) {
        int budget = ROWS_PER_SLICE;
        for (var pending : rows.list(ranges, StoreKeys.after(ranges), budget, Map::entry)) {
            Bytes at = pending.getKey();
            BucketId bucket = ObjectKeys.bucketOf(at);
            Lifecycle lifecycle = tables.lifecycle(bucket);
            Bytes range = suffix(at.get(), RANGE_OFFSET);
            boolean repeats = pending.getValue()[0] == 1;
            List<Bytes> found =
                    rows.list(
                            suffix(pending.getValue(), 1),
                            StoreKeys.after(range),
                            budget,
                            (key, _) -> key);
            found.stream()
                    .map(range.get()[0] == 'o' ? ObjectKeys::objectKey : ObjectKeys::versionKey)
                    .distinct()
                    .forEach(key ->
                            update(bucket, key, lifecycle, tables.versions().current(bucket, key)));
            budget -= found.size();
            if (budget == 0) {
                putRange(at, repeats, StoreKeys.next(found.getLast()));
                return;
            } else if (repeats) {
                putRange(at, false, range);
            } else {
                rows.drop(at);
            }
        }
    }

    private void putRange(Bytes at, boolean repeats, Bytes next) {
        ByteBuffer row = ByteBuffer.allocate(1 + next.get().length);
        rows.putBytes(at, row.put((byte) (repeats ? 1 : 0)).put(next.get()).array());
    }

    private static Bytes entry(long dueMs, BucketId bucket, String key) {
        return new KeyBuilder('O').number(dueMs).uuid(bucket.value()).escaped(key).key();
    }

    private static Bytes suffix(byte[] bytes, int from) {
        return Bytes.wrap(Arrays.copyOfRange(bytes, from, bytes.length));
    }
}
