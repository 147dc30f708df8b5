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
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.lifecycle.core.Transitions;
import io.cyxcloud.placement.object.LifecycleIndex.Entry;
import io.cyxcloud.placement.object.core.DueTransitions;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.runtime.OpenPartition;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Finds the versions of one object partition that are due for a lifecycle transition. A page reads
 * a bounded number of rows, and its cursor is an entry of the {@link LifecycleIndex}, followed by
 * the sequence(8) of the key's last visited version. Rows change during a scan, so the decider
 * makes the final decision. Thread-safe.
 */
final class TransitionScan {
    /** About ten milliseconds of work. */
    private static final int ROWS_PER_PAGE = 2_000;

    private static final int KEYS_PER_PAGE = 400;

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

    /** The index also has the keys that expire, which need no scan. */
    private boolean mayHaveTransitions() {
        Bytes table = StoreKeys.table(ObjectKeys.LIFECYCLES);
        List<BucketId> buckets =
                rows.list(
                        table,
                        StoreKeys.after(table),
                        ROWS_PER_PAGE,
                        (at, _) -> ObjectKeys.bucketOf(at));
        return buckets.size() == ROWS_PER_PAGE || buckets.stream().anyMatch(this::hasTransitions);
    }

    private boolean hasTransitions(BucketId bucket) {
        return tables.lifecycle(bucket).rules().stream()
                .anyMatch(rule ->
                        !rule.transitions().isEmpty() || !rule.noncurrentTransitions().isEmpty());
    }

    /** The versions that may be due, judged by their own rows. Not thread-safe. */
    private final class Page {
        private final FindDueTransitions query;
        private final List<Candidate> candidates = new ArrayList<>();
        private int rowCount;
        private int streamCount;

        /** The cursor of the next page; null unless this page is full. */
        private @Nullable Bytes end;

        Page(FindDueTransitions query) {
            this.query = query;
        }

        Page fill() {
            byte[] cursor = query.after().toArray();
            int length = cursor.length - Long.BYTES;
            Bytes from =
                    length <= 0 ? LifecycleIndex.FIRST : Bytes.wrap(Arrays.copyOf(cursor, length));
            List<Entry> due = tables.lifecycleIndex().due(from, query.nowMs(), KEYS_PER_PAGE);
            for (Entry entry : due) {
                if (end == null && hasTransitions(entry.bucket())) {
                    scanKey(
                            entry,
                            entry.at().equals(from)
                                    ? ByteBuffer.wrap(cursor).getLong(length)
                                    : null);
                }
            }
            if (end == null
                    && due.size() == KEYS_PER_PAGE
                    && (length > 0 || mayHaveTransitions())) {
                endAt(StoreKeys.next(due.getLast().at()), 0);
            }
            return this;
        }

        private void scanKey(Entry entry, @Nullable Long afterSequence) {
            BucketId bucket = entry.bucket();
            String key = entry.key();
            Lifecycle lifecycle = tables.lifecycle(bucket);
            ObjectRow current =
                    afterSequence == null ? tables.versions().current(bucket, key) : null;
            if (current != null) {
                BucketRules rules = tables.rules(bucket);
                visit(
                        entry,
                        current,
                        Transitions.ofCurrent(lifecycle, rules, key, current, query.nowMs()));
            }
            if (end != null) {
                return;
            }
            Bytes all = ObjectKeys.versionsOfKey(bucket, key);
            rows.scan(
                    afterSequence == null
                            ? all
                            : StoreKeys.next(ObjectKeys.version(bucket, key, afterSequence)),
                    StoreKeys.after(all),
                    (_, bytes) -> {
                        VersionRow version = VersionTables.VERSION.decode(bytes);
                        visit(entry, version, mayBeDue(lifecycle, key, version));
                        return end == null;
                    });
        }

        /**
         * Assumes that the version became noncurrent when it was written, and has many successors.
         */
        private List<String> mayBeDue(Lifecycle lifecycle, String key, VersionRow version) {
            return version instanceof ObjectRow row
                    ? Transitions.ofNoncurrent(
                            lifecycle,
                            key,
                            row.version(),
                            row.modifiedMs(),
                            Integer.MAX_VALUE,
                            query.nowMs())
                    : List.of();
        }

        private void visit(Entry entry, VersionRow version, List<String> dueClasses) {
            if (!dueClasses.isEmpty() && version instanceof ObjectRow row) {
                candidates.add(
                        new Candidate(
                                entry.bucket(),
                                entry.key(),
                                new ExactVersion(row.sequence(), row.id())));
                streamCount += row.version().body().dataKeys().size();
            }
            if (++rowCount >= ROWS_PER_PAGE
                    || candidates.size() == VERSIONS_MAX
                    || streamCount >= STREAMS_MAX) {
                endAt(entry.at(), version.sequence());
            }
        }

        private void endAt(Bytes entry, long sequence) {
            ByteBuffer cursor = ByteBuffer.allocate(entry.get().length + Long.BYTES);
            end = Bytes.wrap(cursor.put(entry.get()).putLong(sequence).array());
        }
    }
}
