package io.cyxcloud.repair.streams;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.repair.core.Urgency;
import io.cyxcloud.repair.row.RepairRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.jspecify.annotations.Nullable;

/**
 * The repair store of one partition. It has a row for each chunk that is degraded or has shards to
 * move, and an index of due times by urgency. Used only by the task's thread.
 *
 * <pre>
 * 'b' stream(16) chunk(4)                             a repair is in flight; empty value
 * 'c' stream(16) chunk(4)                             repair row
 * 'd' urgency(1) dueMs(8) stream(16) chunk(4)         empty value
 * </pre>
 */
final class RepairTable {
    /** The chunk with the lowest key. */
    static final ChunkId FIRST = new ChunkId(new StreamId(new UUID(0, 0)), 0);

    private static final AvroCodec<RepairRow> ROW = AvroCodec.strict(RepairRow.class);
    private static final byte IN_FLIGHT = 'b';
    private static final byte CHUNK = 'c';
    private static final byte DUE = 'd';
    private static final int CHUNK_BYTES = 20;

    private final KeyValueStore<Bytes, byte[]> store;

    /**
     * Per urgency rank, a time before which nothing is due. Scans start there to skip tombstones.
     * The store's iterators also pass those beyond their range, so a rank is not scanned before
     * that time.
     */
    private final long[] dueFromMs = new long[Urgency.values().length];

    /** No row has a lower key. */
    private ChunkId lowest = FIRST;

    RepairTable(KeyValueStore<Bytes, byte[]> store) {
        this.store = store;
    }

    @Nullable RepairRow find(ChunkId chunk) {
        byte[] row = store.get(key(chunk));
        return row == null ? null : ROW.decode(row);
    }

    /**
     * Writes the changes to the row and its due index entry. A null row means that it is absent.
     */
    void replace(ChunkId chunk, @Nullable RepairRow before, @Nullable RepairRow after) {
        Bytes dueBefore = before == null ? null : dueKey(chunk, before);
        Bytes dueAfter = after == null ? null : dueKey(chunk, after);
        if (dueBefore != null && !dueBefore.equals(dueAfter)) {
            store.delete(dueBefore);
        }
        if (dueAfter != null && !dueAfter.equals(dueBefore)) {
            store.put(dueAfter, new byte[0]);
            ByteBuffer key = ByteBuffer.wrap(dueAfter.get());
            int rank = key.get(1);
            dueFromMs[rank] = Math.min(dueFromMs[rank], key.getLong(2));
        }
        boolean isInFlight = after != null && after.inFlight() != null;
        if (isInFlight != (before != null && before.inFlight() != null)) {
            store.put(key(IN_FLIGHT, chunk), isInFlight ? new byte[0] : null);
        }
        if (after != null && key(chunk).compareTo(key(lowest)) < 0) {
            lowest = chunk;
        }
        if (!Objects.equals(before, after)) {
            store.put(key(chunk), after == null ? null : ROW.encode(after));
        }
    }

    /**
     * Returns up to {@code countMax} chunks that are due at the given time, longest overdue first.
     */
    List<ChunkId> due(Urgency urgency, long nowMs, int countMax) {
        List<ChunkId> due = new ArrayList<>();
        int rank = urgency.rank();
        if (dueFromMs[rank] > nowMs) {
            return due;
        }
        Bytes from = Bytes.wrap(duePrefix(urgency, dueFromMs[rank]).array());
        Bytes end = Bytes.wrap(duePrefix(urgency, Long.MAX_VALUE).array());
        long firstMs = Long.MAX_VALUE;
        try (KeyValueIterator<Bytes, byte[]> rows = store.range(from, end)) {
            while (rows.hasNext() && due.size() < countMax) {
                byte[] key = rows.next().key.get();
                long dueMs = ByteBuffer.wrap(key).getLong(2);
                firstMs = Math.min(firstMs, dueMs);
                if (dueMs > nowMs) {
                    break;
                }
                due.add(chunk(ByteBuffer.wrap(key, key.length - CHUNK_BYTES, CHUNK_BYTES)));
            }
        }
        dueFromMs[rank] = firstMs;
        return due;
    }

    boolean hasRows() {
        ChunkId first = forEach(lowest, 0, (_, _) -> {});
        lowest = first == null ? lowest : first;
        return first != null;
    }

    /**
     * Visits the rows with a repair in flight. The visitor may replace the row that it is given.
     */
    void forEachInFlight(BiConsumer<ChunkId, RepairRow> visitor) {
        List<ChunkId> chunks = new ArrayList<>();
        Bytes end = Bytes.wrap(new byte[] {IN_FLIGHT + 1});
        try (KeyValueIterator<Bytes, byte[]> rows = store.range(key(IN_FLIGHT, FIRST), end)) {
            rows.forEachRemaining(
                    row -> chunks.add(chunk(ByteBuffer.wrap(row.key.get(), 1, CHUNK_BYTES))));
        }
        for (ChunkId chunk : chunks) {
            Optional.ofNullable(find(chunk)).ifPresent(row -> visitor.accept(chunk, row));
        }
    }

    /**
     * Visits up to {@code countMax} rows, starting at a chunk.
     *
     * @return the chunk at which to continue; null after the last row
     */
    @Nullable ChunkId forEach(ChunkId from, int countMax, BiConsumer<ChunkId, RepairRow> visitor) {
        Bytes end = Bytes.wrap(new byte[] {CHUNK + 1});
        try (KeyValueIterator<Bytes, byte[]> rows = store.range(key(from), end)) {
            for (int count = 0; rows.hasNext(); count++) {
                KeyValue<Bytes, byte[]> entry = rows.next();
                byte[] key = entry.key.get();
                if (key[0] == CHUNK) {
                    ChunkId chunk = chunk(ByteBuffer.wrap(key, 1, CHUNK_BYTES));
                    if (count == countMax) {
                        return chunk;
                    }
                    visitor.accept(chunk, ROW.decode(entry.value));
                }
            }
        }
        return null;
    }

    private static @Nullable Bytes dueKey(ChunkId chunk, RepairRow row) {
        if (row.dueMs() <= 0 || !Urgency.isActionable(row)) {
            return null;
        }
        ByteBuffer prefix = duePrefix(Urgency.of(row), row.dueMs());
        byte[] key = new byte[prefix.capacity() + CHUNK_BYTES];
        put(ByteBuffer.wrap(key).put(prefix.flip()), chunk);
        return Bytes.wrap(key);
    }

    private static ByteBuffer duePrefix(Urgency urgency, long dueMs) {
        return ByteBuffer.allocate(2 + Long.BYTES)
                .put(DUE)
                .put((byte) urgency.rank())
                .putLong(dueMs);
    }

    private static Bytes key(ChunkId chunk) {
        return key(CHUNK, chunk);
    }

    private static Bytes key(byte table, ChunkId chunk) {
        byte[] key = new byte[1 + CHUNK_BYTES];
        put(ByteBuffer.wrap(key).put(table), chunk);
        return Bytes.wrap(key);
    }

    private static void put(ByteBuffer key, ChunkId chunk) {
        key.put(RecordKeys.ofStream(chunk.stream())).putInt(chunk.index());
    }

    private static ChunkId chunk(ByteBuffer key) {
        return new ChunkId(new StreamId(new UUID(key.getLong(), key.getLong())), key.getInt());
    }
}
