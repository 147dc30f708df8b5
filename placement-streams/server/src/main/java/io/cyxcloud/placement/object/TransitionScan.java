package io.cyxcloud.placement.object;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.object.ObjectCommand.ExpireVersion;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDueTransitions;
import io.cyxcloud.placement.api.query.MetadataResponse.StoredVersionsResponse;
import io.cyxcloud.placement.api.query.StoredVersion;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.lifecycle.core.LifecyclePrefixes;
import io.cyxcloud.placement.lifecycle.core.Transitions;
import io.cyxcloud.placement.object.core.DueTransitions;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.runtime.OpenPartition;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Finds the versions of one object partition that are due for a lifecycle transition. A page reads
 * a bounded number of rows, and its cursor is the key of the last one. Rows change during a scan,
 * so the decider makes the final decision. Thread-safe.
 */
final class TransitionScan {
    /** About ten milliseconds of work. */
    private static final int ROWS_PER_PAGE = 2_000;

    /** The cost, in rows, of opening a range or finding the next bucket. */
    private static final int RANGE_ROWS = 5;

    /** With 32 KiB of metadata and 64 KiB of inline bytes each, these fit a response. */
    private static final int VERSIONS_MAX = 100;

    /** A page ends after this many streams, which take about 1 MiB. */
    private static final int STREAMS_MAX = 8_000;

    private record Candidate(BucketId bucket, String key, ExactVersion version) {}

    private final OpenPartition<?> open;
    private final Rows rows;
    private final ObjectTables tables;

    TransitionScan(OpenPartition<?> open, Rows rows, ObjectTables tables) {
        this.open = open;
        this.rows = rows;
        this.tables = tables;
    }

    StoredVersionsResponse page(FindDueTransitions query) {
        Page page = open.read(() -> new Page(query).fill());
        List<StoredVersion> due = new ArrayList<>();
        for (Candidate candidate : page.candidates) {
            StoredVersion found =
                    find(candidate.bucket(), candidate.key(), candidate.version(), query.nowMs());
            if (found != null && found.dueClass() != null) {
                due.add(found);
            }
        }
        return new StoredVersionsResponse(due, StoreKeys.cursor(page.end));
    }

    /** Like {@link VersionTables#findStored}, but atomic, and with the class that is due. */
    @Nullable StoredVersion find(BucketId bucket, String key, ExactVersion version, long nowMs) {
        return open.readAtomically(() -> {
            StoredVersion stored = tables.versions().findStored(bucket, key, version);
            if (stored == null || stored.removedMs() != 0 || !hasTransitions(bucket)) {
                return stored;
            }
            // An expiration loads the same versions as a transition.
            ObjectState state =
                    tables.load(
                            new ExpireVersion(new CommandId(new UUID(0, 0)), bucket, key, version));
            List<String> due = DueTransitions.of(state, key, stored.row(), nowMs);
            return due.isEmpty()
                    ? stored
                    : new StoredVersion(bucket, key, stored.row(), 0, due.getLast());
        });
    }

    private boolean hasTransitions(BucketId bucket) {
        return tables.lifecycle(bucket).rules().stream()
                .anyMatch(rule ->
                        !rule.transitions().isEmpty() || !rule.noncurrentTransitions().isEmpty());
    }

    /** Returns the first bucket with a lifecycle at or after a key of that table, or null. */
    private @Nullable BucketId nextBucket(Bytes from) {
        List<BucketId> found = new ArrayList<>(1);
        rows.scan(
                from,
                StoreKeys.after(StoreKeys.table(ObjectKeys.LIFECYCLES)),
                (rowKey, _) -> {
                    found.add(ObjectKeys.bucketOf(rowKey));
                    return false;
                });
        return found.isEmpty() ? null : found.getFirst();
    }

    /** The versions that may be due, judged by their own rows. Not thread-safe. */
    private final class Page {
        private final FindDueTransitions query;
        private final List<Candidate> candidates = new ArrayList<>();
        private int rowCount;
        private int streamCount;

        /** The key after which the next page starts; null unless this page is full. */
        private @Nullable Bytes end;

        Page(FindDueTransitions query) {
            this.query = query;
        }

        Page fill() {
            BucketId resumed =
                    query.after().size() == 0
                            ? null
                            : ObjectKeys.bucketOf(Bytes.wrap(query.after().toArray()));
            BucketId bucket =
                    nextBucket(
                            resumed == null
                                    ? StoreKeys.table(ObjectKeys.LIFECYCLES)
                                    : ObjectKeys.lifecycle(resumed));
            while (bucket != null && end == null) {
                if (rowCount >= ROWS_PER_PAGE) {
                    end = ObjectKeys.object(bucket, ""); // No object has the empty key.
                } else {
                    scanBucket(bucket, bucket.equals(resumed));
                    bucket = nextBucket(StoreKeys.next(ObjectKeys.lifecycle(bucket)));
                }
            }
            return this;
        }

        private void scanBucket(BucketId bucket, boolean isResumed) {
            Lifecycle lifecycle = tables.lifecycle(bucket);
            BucketRules rules = tables.rules(bucket);
            SortedMap<Bytes, Boolean> isCurrentByRange = new TreeMap<>();
            LifecyclePrefixes.prefixes(lifecycle, rule -> !rule.transitions().isEmpty())
                    .forEach(prefix ->
                            isCurrentByRange.put(ObjectKeys.object(bucket, prefix), true));
            LifecyclePrefixes.prefixes(lifecycle, rule -> !rule.noncurrentTransitions().isEmpty())
                    .forEach(prefix ->
                            isCurrentByRange.put(
                                    ObjectKeys.versionsOfPrefix(bucket, prefix), false));
            rowCount += RANGE_ROWS;
            isCurrentByRange.forEach((range, isCurrent) -> {
                Bytes from = isResumed ? StoreKeys.resume(range, query.after()) : range;
                Bytes to = StoreKeys.after(range);
                if (end == null && from.compareTo(to) < 0) {
                    rowCount += RANGE_ROWS;
                    rows.scan(
                            from,
                            to,
                            (rowKey, row) -> {
                                if (isCurrent) {
                                    visitCurrent(lifecycle, rules, rowKey, row);
                                } else {
                                    visitNoncurrent(lifecycle, rowKey, row);
                                }
                                return continuesAfter(rowKey);
                            });
                }
            });
        }

        private void visitCurrent(
                Lifecycle lifecycle, BucketRules rules, Bytes rowKey, byte[] bytes) {
            String key = ObjectKeys.objectKey(rowKey);
            ObjectRow row = VersionTables.OBJECT.decode(bytes);
            if (!Transitions.ofCurrent(lifecycle, rules, key, row, query.nowMs()).isEmpty()) {
                add(rowKey, key, row);
            }
        }

        /**
         * Assumes that the version became noncurrent when it was written, and has many successors.
         */
        private void visitNoncurrent(Lifecycle lifecycle, Bytes rowKey, byte[] bytes) {
            String key = ObjectKeys.versionKey(rowKey);
            if (VersionTables.VERSION.decode(bytes) instanceof ObjectRow row
                    && !Transitions.ofNoncurrent(
                                    lifecycle,
                                    key,
                                    row.version(),
                                    row.modifiedMs(),
                                    Integer.MAX_VALUE,
                                    query.nowMs())
                            .isEmpty()) {
                add(rowKey, key, row);
            }
        }

        private void add(Bytes rowKey, String key, ObjectRow row) {
            candidates.add(
                    new Candidate(
                            ObjectKeys.bucketOf(rowKey),
                            key,
                            new ExactVersion(row.sequence(), row.id())));
            streamCount += row.version().body().dataKeys().size();
        }

        private boolean continuesAfter(Bytes rowKey) {
            rowCount++;
            if (rowCount >= ROWS_PER_PAGE
                    || candidates.size() == VERSIONS_MAX
                    || streamCount >= STREAMS_MAX) {
                end = rowKey;
            }
            return end == null;
        }
    }
}
