package io.cyxcloud.placement.object;

import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.object.ReplicaOrigin;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.object.core.ReplicationDecider;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Stores what an undelete needs besides the formerly current rows, for the history window: when a
 * bucket had deletions, and the versions that were deleted by their ids. Such a version may not
 * have been current for years. Written by the task's thread; read like {@link Rows}.
 */
record DeletionTables(Rows rows, HistoryTables history) {
    /** A week has 60,000 slots, whose times fit into one response. */
    private static final long SLOT_MS = 10_000;

    private static final int SLOTS_MAX = 100_000;

    /**
     * A deleted version without inline bytes. Like that of a history row, its body is outdated
     * unless it has streams.
     *
     * @param version null after a purge of another version of the key
     * @param untilMs history time
     */
    record Entry(@Nullable VersionRow version, long untilMs) {}

    /** Records the effect of a client's deletion. */
    void store(DeleteObject command, ObjectState before, ObjectState after, CommandTimestamp at) {
        BucketId bucket = command.bucket();
        VersionName name = command.version();
        VersionRow deleted = name == null ? before.row() : before.find(name);
        boolean remains = name == null ? after.row() != null : after.find(name) != null;
        // An undeleted delete marker must not begin a new run of deletions.
        ReplicaOrigin origin = ReplicationDecider.originOf(command);
        boolean isUndeleted = origin != null && origin.undeleted();
        if (deleted == null || remains || isUndeleted || bucket.isRetained()) {
            return;
        }
        Bytes slot = ObjectKeys.deletionSlot(bucket, at.timeMs() / SLOT_MS);
        if (!rows.exists(slot)) {
            history.retain(slot, ByteBuffer.allocate(Long.BYTES).putLong(at.timeMs()).array(), at);
        }
        if (name != null && before.rules().isVersioned()) {
            history.retain(
                    ObjectKeys.deletedVersion(
                            bucket, command.key(), deleted.sequence(), at.timeMs()),
                    VersionTables.VERSION.encode(deleted),
                    at);
        }
    }

    /** Returns the history time of the first deletion in each slot, newest first. */
    List<Long> timesMs(BucketId bucket) {
        List<Long> found = new ArrayList<>();
        Bytes slots = ObjectKeys.ofBucket('T', bucket);
        rows.scanBackward(
                slots,
                StoreKeys.after(slots),
                (_, ms) -> found.add(ByteBuffer.wrap(ms).getLong()) && found.size() < SLOTS_MAX);
        return found;
    }

    /** Returns the newest deleted version below a sequence that passes a test, or null. */
    @Nullable Entry find(BucketId bucket, String key, long belowSequence, Predicate<Entry> test) {
        List<Entry> found = new ArrayList<>();
        if (belowSequence > 0) {
            rows.scan(
                    ObjectKeys.deletedVersion(bucket, key, belowSequence - 1, Long.MAX_VALUE),
                    StoreKeys.after(ObjectKeys.ofKey('g', bucket, key)),
                    (at, row) -> {
                        var entry = new Entry(decode(row), untilMs(at));
                        return !(test.test(entry) && found.add(entry));
                    });
        }
        return found.isEmpty() ? null : found.getFirst();
    }

    /**
     * Returns one deleted object that a purge names, if there is any. That is enough for the purge
     * to take effect, and {@link #purge} then covers all of them.
     */
    Stream<ObjectRow> namedBy(PurgeObject purge) {
        VersionName name = purge.version();
        Entry entry =
                find(
                        purge.bucket(),
                        purge.key(),
                        Long.MAX_VALUE,
                        one ->
                                one.version() instanceof ObjectRow row
                                        && (name == null || row.hasName(name)));
        return entry != null && entry.version() instanceof ObjectRow row
                ? Stream.of(row)
                : Stream.empty();
    }

    /**
     * Removes all deleted versions of a key, because any purge releases their streams. Those that
     * the purge did not name leave an empty row, so that an undelete can report them.
     */
    void purge(PurgeObject purge, Set<VersionId> purged) {
        Bytes from = ObjectKeys.ofKey('g', purge.bucket(), purge.key());
        List<Bytes> named = new ArrayList<>();
        List<Bytes> others = new ArrayList<>();
        rows.scan(
                from,
                StoreKeys.after(from),
                (at, row) -> {
                    VersionRow version = decode(row);
                    boolean isNamed =
                            purge.version() == null
                                    || (version != null && purged.contains(version.id()));
                    return (isNamed ? named : others).add(at);
                });
        named.forEach(rows::drop);
        others.forEach(rows::mark);
    }

    static @Nullable VersionRow decode(byte[] row) {
        return row.length == 0 ? null : VersionTables.VERSION.decode(row);
    }

    /** Extracts the history time of the deletion from the key of a deleted version. */
    static long untilMs(Bytes row) {
        return ~ByteBuffer.wrap(row.get()).getLong(row.get().length - Long.BYTES);
    }
}
