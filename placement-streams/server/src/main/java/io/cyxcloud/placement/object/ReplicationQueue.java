package io.cyxcloud.placement.object;

import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.RecordReplication;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.ReplicationStatus;
import io.cyxcloud.placement.api.query.MetadataQuery.FindUnreplicated;
import io.cyxcloud.placement.api.query.MetadataResponse.UnreplicatedResponse;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.query.Unreplicated;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.store.KeyBuilder;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the versions of one partition that await replication. The command that writes a version
 * also queues it, so the oldest entry is the exact recovery point, and no outage can outlast the
 * queue.
 */
record ReplicationQueue(Rows rows) {
    private static final int PAGE_MAX = 1_000;
    private static final int BUCKET_KEY_BYTES = 17;

    private record Waiting(long sizeBytes, boolean failed) {}

    /** Writes the differences between two states. */
    void store(ForKey command, ObjectState before, ObjectState after, long logMs) {
        Map<Long, Waiting> old = waiting(before);
        // A version that a scan has found was written at an unknown time.
        long sinceMs = command instanceof RecordReplication ? 0 : logMs;
        waiting(after)
                .forEach((sequence, next) ->
                        update(command, sequence, old.remove(sequence), next, sinceMs));
        old.forEach((sequence, left) -> update(command, sequence, left, null, sinceMs));
    }

    private static Map<Long, Waiting> waiting(ObjectState state) {
        Map<Long, Waiting> found = new TreeMap<>();
        for (VersionRow row : state.versions()) {
            ReplicationState replication = ReplicationState.orNone(row.replication());
            if (replication.isQueued()) {
                found.put(
                        row.sequence(),
                        new Waiting(
                                row instanceof ObjectRow object ? object.version().sizeBytes() : 0,
                                replication.status() == ReplicationStatus.FAILED));
            }
        }
        return found;
    }

    private void update(
            ForKey command,
            long sequence,
            @Nullable Waiting before,
            @Nullable Waiting after,
            long newSinceMs) {
        if (Objects.equals(before, after)) {
            return;
        }
        BucketId bucket = command.bucket();
        Bytes byKey =
                new KeyBuilder('Q')
                        .uuid(bucket.value())
                        .escaped(command.key())
                        .number(sequence)
                        .key();
        byte[] known = rows.findBytes(byKey);
        long sinceMs = known == null ? newSinceMs : ByteBuffer.wrap(known).getLong();
        Bytes byTime =
                new KeyBuilder('q')
                        .uuid(bucket.value())
                        .number(sinceMs)
                        .number(sequence)
                        .text(command.key())
                        .key();
        if (after == null) {
            rows.drop(byKey);
            rows.drop(byTime);
        } else {
            rows.putBytes(byKey, ByteBuffer.allocate(Long.BYTES).putLong(sinceMs).array());
            rows.putBytes(byTime, new byte[] {(byte) (after.failed() ? 1 : 0)});
        }
        rows.putBytes(
                ObjectKeys.ofBucket('P', bucket),
                add(add(totals(bucket), before, -1), after, 1).array());
    }

    /** Returns the count, the size and the count of failures. */
    private ByteBuffer totals(BucketId bucket) {
        byte[] row = rows.findBytes(ObjectKeys.ofBucket('P', bucket));
        return ByteBuffer.wrap(row == null ? new byte[3 * Long.BYTES] : row);
    }

    private static ByteBuffer add(ByteBuffer totals, @Nullable Waiting one, int sign) {
        return one == null
                ? totals
                : ByteBuffer.allocate(totals.capacity())
                        .putLong(totals.getLong() + sign)
                        .putLong(totals.getLong() + sign * one.sizeBytes())
                        .putLong(totals.getLong() + (one.failed() ? sign : 0))
                        .flip();
    }

    /** Call it within an atomic read. */
    UnreplicatedResponse page(FindUnreplicated find) {
        ByteBuffer totals = totals(find.bucket());
        var total = new StoredSize(totals.getLong(), totals.getLong());
        List<Unreplicated> found = new ArrayList<>();
        Bytes[] last = {null};
        if (total.objectCount() > 0) { // An empty queue may still have many tombstones.
            Bytes table = ObjectKeys.ofBucket('q', find.bucket());
            rows.scan(
                    StoreKeys.resume(table, find.after()),
                    StoreKeys.after(table),
                    (at, failed) -> {
                        ByteBuffer row = ByteBuffer.wrap(at.get());
                        String key =
                                StandardCharsets.UTF_8
                                        .decode(row.position(BUCKET_KEY_BYTES + 2 * Long.BYTES))
                                        .toString();
                        found.add(
                                new Unreplicated(
                                        key,
                                        oldestSequence(find.bucket(), key),
                                        row.getLong(BUCKET_KEY_BYTES),
                                        failed[0] == 1));
                        if (found.size() >= Math.min(PAGE_MAX, find.countMax())) {
                            last[0] = at;
                        }
                        return last[0] == null;
                    });
        }
        return new UnreplicatedResponse(found, total, totals.getLong(), StoreKeys.cursor(last[0]));
    }

    private long oldestSequence(BucketId bucket, String key) {
        Bytes prefix = ObjectKeys.ofKey('Q', bucket, key);
        long[] oldest = {0};
        rows.scan(
                prefix,
                StoreKeys.after(prefix),
                (at, _) -> {
                    oldest[0] = ByteBuffer.wrap(at.get()).getLong(prefix.get().length);
                    return false;
                });
        return oldest[0];
    }
}
