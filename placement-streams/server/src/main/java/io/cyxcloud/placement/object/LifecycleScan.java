package io.cyxcloud.placement.object;

import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.object.ObjectCommand.ExpireUpload;
import io.cyxcloud.events.object.ObjectCommand.ExpireVersion;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.row.MarkerRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.UploadRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.lifecycle.core.Expirations;
import io.cyxcloud.placement.lifecycle.core.LifecyclePrefixes;
import io.cyxcloud.placement.lifecycle.core.Transitions;
import io.cyxcloud.placement.object.core.WritePreconditions;
import io.cyxcloud.placement.runtime.OpenPartition;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * One scan over a partition's due keys, and over the open uploads that a rule may abort, in bounded
 * steps while the fold continues. It returns expiration commands for items that appear due. Rows
 * change during the scan, so the decider makes the final decision. Not thread-safe.
 */
public final class LifecycleScan {
    /** About five milliseconds of work, which bounds how long closing the partition waits. */
    private static final int ROWS_PER_STEP = 1_500;

    /** The cost, in rows, of opening a range or finding the next bucket. */
    private static final int RANGE_ROWS = 5;

    /** Deciding this many commands delays writes by about ten milliseconds. */
    public static final int DUE_PER_STEP_MAX = 100;

    /**
     * The result of one step.
     *
     * @param due the expiration commands for this partition
     * @param finished whether the scan is complete
     */
    public record Step(List<ForKey> due, boolean finished) {}

    /** A key range that remains to be scanned, and its visitor. */
    private record Range(Bytes from, Bytes end, RowVisitor visitor) {}

    private interface RowVisitor {
        /** Adds a command to {@code due} if the row appears to have expired. */
        void visit(Bytes rowKey, byte[] row, long nowMs, List<ForKey> due);
    }

    /**
     * The last visited version of a key. Older versions follow it.
     *
     * @param settled false while the current version is about to expire, because the noncurrent
     *     count and time of older versions are known only afterwards
     */
    private record VersionCursor(String key, VersionRow version, int noncurrent, boolean settled) {
        VersionCursor next(VersionRow older) {
            return new VersionCursor(key, older, noncurrent + 1, settled);
        }
    }

    private final OpenPartition<?> open;
    private final Rows rows;
    private final ObjectTables tables;
    private final Deque<Range> ranges = new ArrayDeque<>();
    private @Nullable Bytes nextKey = LifecycleIndex.FIRST;
    private Bytes nextBucket = StoreKeys.table(ObjectKeys.LIFECYCLES);
    // A placeholder until the first bucket is found.
    private BucketId bucket = new BucketId(new UUID(0, 0));
    private Lifecycle lifecycle = Lifecycle.NONE;
    private @Nullable VersionCursor cursor;

    LifecycleScan(OpenPartition<?> open, Rows rows) {
        this.open = open;
        this.rows = rows;
        this.tables = new ObjectTables(rows);
    }

    /**
     * Advances the scan by one bounded step.
     *
     * @throws io.cyxcloud.placement.runtime.NotServedException if the partition was closed
     */
    public Step step(long nowMs) {
        return open.read(() -> {
            List<ForKey> due = new ArrayList<>();
            boolean finished = false;
            int remaining = ROWS_PER_STEP;
            while (!finished && remaining > 0 && due.size() < DUE_PER_STEP_MAX) {
                remaining -= RANGE_ROWS;
                if (!ranges.isEmpty()) {
                    remaining = scanRange(ranges.remove(), remaining, nowMs, due);
                } else {
                    finished = !beginKey(nowMs) && !beginBucket();
                }
            }
            // Expire the oldest first, because a version's noncurrent time comes from the next
            // newer version.
            return new Step(due.reversed(), finished);
        });
    }

    /** Scans a range and returns the remaining row budget. */
    private int scanRange(Range range, int rowsMax, long nowMs, List<ForKey> due) {
        int[] remaining = {rowsMax};
        rows.scan(
                range.from(),
                range.end(),
                (rowKey, row) -> {
                    range.visitor().visit(rowKey, row, nowMs, due);
                    boolean continues = --remaining[0] > 0 && due.size() < DUE_PER_STEP_MAX;
                    if (!continues) {
                        ranges.addFirst(
                                new Range(StoreKeys.next(rowKey), range.end(), range.visitor()));
                    }
                    return continues;
                });
        return remaining[0];
    }

    /** Moves to the next due key. Returns false if there is none. */
    private boolean beginKey(long nowMs) {
        List<LifecycleIndex.Entry> found =
                nextKey == null ? List.of() : tables.lifecycleIndex().due(nextKey, nowMs, 1);
        if (found.isEmpty()) {
            nextKey = null;
            return false;
        }
        LifecycleIndex.Entry entry = found.getFirst();
        nextKey = StoreKeys.next(entry.at());
        bucket = entry.bucket();
        lifecycle = tables.lifecycle(bucket);
        cursor = null;
        Bytes current = ObjectKeys.object(bucket, entry.key());
        ranges.add(new Range(current, StoreKeys.next(current), this::visitCurrent));
        if (tables.rules(bucket).isVersioned()) {
            add(ObjectKeys.versionsOfKey(bucket, entry.key()), this::visitNoncurrent);
        }
        return true;
    }

    /** Moves to the next bucket with a lifecycle. Returns false if there is none. */
    private boolean beginBucket() {
        Bytes[] found = {null};
        rows.scan(
                nextBucket,
                StoreKeys.after(StoreKeys.table(ObjectKeys.LIFECYCLES)),
                (rowKey, _) -> {
                    found[0] = rowKey;
                    return false;
                });
        if (found[0] == null) {
            return false;
        }
        nextBucket = StoreKeys.next(found[0]);
        bucket = ObjectKeys.bucketOf(found[0]);
        lifecycle = tables.lifecycle(bucket);
        LifecyclePrefixes.ofUploads(lifecycle)
                .forEach(p -> add(ObjectKeys.uploadsOfPrefix(bucket, p), this::visitUpload));
        return true;
    }

    private void add(Bytes prefix, RowVisitor visitor) {
        ranges.add(new Range(prefix, StoreKeys.after(prefix), visitor));
    }

    private void visitCurrent(Bytes rowKey, byte[] row, long nowMs, List<ForKey> due) {
        String key = ObjectKeys.objectKey(rowKey);
        ObjectRow current = VersionTables.OBJECT.decode(row);
        if (expires(key, current, nowMs)) {
            due.add(expire(key, null));
        }
    }

    private boolean expires(String key, ObjectRow current, long nowMs) {
        return Expirations.isDue(lifecycle, key, current.version(), nowMs)
                && Transitions.ofCurrent(lifecycle, tables.rules(bucket), key, current, nowMs)
                        .isEmpty();
    }

    private void visitUpload(Bytes rowKey, byte[] row, long nowMs, List<ForKey> due) {
        String key = ObjectKeys.uploadKey(rowKey);
        UploadRow upload = ObjectTables.UPLOAD.decode(row);
        if (Expirations.isUploadDue(lifecycle, key, upload.startedMs(), nowMs)) {
            due.add(new ExpireUpload(newId(), bucket, key, upload.upload(), origin()));
        }
    }

    /** Visits a noncurrent version or delete marker. A key's versions arrive newest first. */
    private void visitNoncurrent(Bytes rowKey, byte[] row, long nowMs, List<ForKey> due) {
        String key = ObjectKeys.versionKey(rowKey);
        VersionRow version = VersionTables.VERSION.decode(row);
        VersionCursor newer =
                cursor != null && cursor.key().equals(key) ? cursor : current(key, nowMs);
        if (newer == null) {
            cursor = new VersionCursor(key, version, 0, true);
            if (version instanceof MarkerRow marker
                    && Expirations.isDue(lifecycle, key, marker, nowMs)
                    && tables.versions().newest(bucket, key, 2).size() == 1) {
                due.add(expire(key, null));
            }
            return;
        }
        cursor = newer.next(version);
        if (newer.settled()
                && Expirations.isDue(
                        lifecycle,
                        key,
                        version,
                        newer.version().modifiedMs(),
                        newer.noncurrent(),
                        nowMs)
                && WritePreconditions.checkObjectLock(version, nowMs, false).isEmpty()) {
            due.add(expire(key, version.name()));
        }
    }

    /**
     * Returns a cursor at the key's current object, or null if the newest version is in the
     * noncurrent table.
     */
    private @Nullable VersionCursor current(String key, long nowMs) {
        ObjectRow current = tables.versions().current(bucket, key);
        if (current == null) {
            return null;
        }
        boolean settled = !expires(key, current, nowMs);
        return new VersionCursor(key, current, 0, settled);
    }

    private ExpireVersion expire(String key, @Nullable VersionName version) {
        return new ExpireVersion(newId(), bucket, key, version, origin());
    }

    private RequestOrigin origin() {
        return RequestOrigin.system("lifecycle", lifecycle.bucketName());
    }

    private static CommandId newId() {
        return new CommandId(UUID.randomUUID());
    }
}
