package io.cyxcloud.placement.object;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.RecordReplication;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.placement.api.query.ExceptedVersion;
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
 * queue. The exceptions to the recovery point have an index of their own.
 */
record ReplicationQueue(Rows rows) {
    private static final int PAGE_MAX = 1_000;
    private static final int BUCKET_KEY_BYTES = 17;
    private static final int TOTALS_BYTES = 4 * Long.BYTES;
    private static final AvroCodec<ExceptedVersion> EXCEPTION =
            AvroCodec.strict(ExceptedVersion.class);

    private record Waiting(long sizeBytes, boolean failed) {
        static @Nullable Waiting decode(byte @Nullable [] row) {
            return row == null ? null : new Waiting(ByteBuffer.wrap(row).getLong(1), row[0] == 1);
        }

        byte[] encode() {
            return ByteBuffer.allocate(1 + Long.BYTES)
                    .put((byte) (failed ? 1 : 0))
                    .putLong(sizeBytes)
                    .array();
        }
    }

    private record Totals(long count, long sizeBytes, long failedCount, long exceptionCount) {
        Totals plus(@Nullable Waiting one, int sign) {
            return one == null
                    ? this
                    : new Totals(
                            count + sign,
                            sizeBytes + sign * one.sizeBytes(),
                            failedCount + (one.failed() ? sign : 0),
                            exceptionCount);
        }

        Totals plusExceptions(int change) {
            return new Totals(count, sizeBytes, failedCount, exceptionCount + change);
        }
    }

    /** Writes the differences between two states. */
    void store(ForKey command, ObjectState before, ObjectState after, long logMs) {
        Map<Long, Waiting> old = waiting(before);
        // A version that a scan has found was written at an unknown time.
        long sinceMs = command instanceof RecordReplication ? 0 : logMs;
        waiting(after)
                .forEach((sequence, next) ->
                        update(command, sequence, old.remove(sequence), next, sinceMs));
        old.forEach((sequence, left) -> update(command, sequence, left, null, sinceMs));
        storeExceptions(command, exceptions(command, before), exceptions(command, after));
    }

    private static Map<Bytes, ExceptedVersion> exceptions(ForKey command, ObjectState state) {
        Map<Bytes, ExceptedVersion> found = new TreeMap<>();
        for (VersionRow row : state.versions()) {
            String reason = ReplicationState.orNone(row.replication()).difference();
            if (!reason.isEmpty()) {
                found.put(
                        versionKey('Z', command, row.sequence()),
                        new ExceptedVersion(command.key(), row.name().text(), reason));
            }
        }
        return found;
    }

    private void storeExceptions(
            ForKey command, Map<Bytes, ExceptedVersion> before, Map<Bytes, ExceptedVersion> after) {
        if (before.equals(after)) {
            return;
        }
        before.keySet().stream().filter(at -> !after.containsKey(at)).forEach(rows::drop);
        after.forEach((at, exception) -> rows.putBytes(at, EXCEPTION.encode(exception)));
        storeTotals(
                command.bucket(),
                totals(command.bucket()).plusExceptions(after.size() - before.size()));
    }

    private static Bytes versionKey(char table, ForKey command, long sequence) {
        return new KeyBuilder(table)
                .uuid(command.bucket().value())
                .escaped(command.key())
                .number(sequence)
                .key();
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
                                replication.isFailing()));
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
        Bytes byKey = versionKey('Q', command, sequence);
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
            rows.putBytes(byTime, after.encode());
        }
        storeTotals(bucket, totals(bucket).plus(before, -1).plus(after, 1));
    }

    /** Writes or drops a row of 'q' or 'Z' that changes partitions. */
    void replace(Bytes at, byte @Nullable [] after) {
        BucketId bucket = ObjectKeys.bucketOf(at);
        Totals totals = totals(bucket);
        byte[] before = rows.findBytes(at);
        rows.putBytes(at, after);
        storeTotals(
                bucket,
                at.get()[0] == 'q'
                        ? totals.plus(Waiting.decode(before), -1).plus(Waiting.decode(after), 1)
                        : totals.plusExceptions(
                                (after == null ? 0 : 1) - (before == null ? 0 : 1)));
    }

    private Totals totals(BucketId bucket) {
        byte[] bytes = rows.findBytes(ObjectKeys.ofBucket('P', bucket));
        ByteBuffer row = ByteBuffer.wrap(bytes == null ? new byte[TOTALS_BYTES] : bytes);
        return new Totals(row.getLong(), row.getLong(), row.getLong(), row.getLong());
    }

    private void storeTotals(BucketId bucket, Totals totals) {
        rows.putBytes(
                ObjectKeys.ofBucket('P', bucket),
                ByteBuffer.allocate(TOTALS_BYTES)
                        .putLong(totals.count())
                        .putLong(totals.sizeBytes())
                        .putLong(totals.failedCount())
                        .putLong(totals.exceptionCount())
                        .array());
    }

    /** Call it within an atomic read. */
    UnreplicatedResponse page(FindUnreplicated find) {
        Totals totals = totals(find.bucket());
        var total = new StoredSize(totals.count(), totals.sizeBytes());
        List<Unreplicated> found = new ArrayList<>();
        Bytes[] last = {null};
        if (total.objectCount() > 0) { // An empty queue may still have many tombstones.
            Bytes table = ObjectKeys.ofBucket('q', find.bucket());
            rows.scan(
                    StoreKeys.resume(rows.head(table), find.after()),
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
        return new UnreplicatedResponse(
                found,
                total,
                totals.failedCount(),
                StoreKeys.cursor(last[0]),
                totals.exceptionCount() > 0 ? firstExceptions(find.bucket()) : List.of(),
                totals.exceptionCount());
    }

    private List<ExceptedVersion> firstExceptions(BucketId bucket) {
        Bytes table = ObjectKeys.ofBucket('Z', bucket);
        List<ExceptedVersion> found = new ArrayList<>();
        rows.scan(
                table,
                StoreKeys.after(table),
                (_, row) -> {
                    found.add(EXCEPTION.decode(row));
                    return found.size() < UnreplicatedResponse.EXCEPTIONS_MAX;
                });
        return found;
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
