package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.chunk.core.ChunkHealthEvaluator;
import io.cyxcloud.placement.chunk.core.ChunkLevels;
import io.cyxcloud.placement.chunk.core.ChunkTally;
import io.cyxcloud.placement.chunk.core.ChunkTally.Sum;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.store.KeyBuilder;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Stores the counters of one chunk partition. They are sums over its chunk rows and depend on
 * nothing else. A value is a sorted sequence of level(8) count(8) bytes(8). All levels of a coding
 * share a row, as do the sums of a disk, so that a transaction adds few changelog records for any
 * number of writes.
 */
record ChunkCounters(Rows rows) {
    private static final AvroCodec<ChunkCoding> CODING = AvroCodec.strict(ChunkCoding.class);

    // The levels in a disk's row.
    private static final long TO_REPLACE = 0;
    private static final long STORED = 1;

    record Counter(ChunkCoding coding, long level, Sum sum) {}

    /** Accounts for a change of a chunk's row. */
    void replace(ChunkId chunk, ChunkRow before, ChunkRow after) {
        // Adding first keeps the row from being deleted, which would not be coalesced.
        if (before.level() != after.level() || !Objects.equals(before.shape(), after.shape())) {
            addChunk(after, 1);
            addChunk(before, -1);
        }
        addShards(after, 1);
        addShards(before, -1);
        addStored(chunk, after, before, 1);
        addStored(chunk, before, after, -1);
    }

    List<Counter> chunks() {
        List<Counter> counters = new ArrayList<>();
        Bytes table = StoreKeys.table('n');
        rows.scan(
                table,
                StoreKeys.after(table),
                (key, row) -> {
                    ChunkCoding coding =
                            CODING.decode(Arrays.copyOfRange(key.get(), 1, key.get().length));
                    decode(row)
                            .forEach((level, sum) -> counters.add(new Counter(coding, level, sum)));
                    return true;
                });
        return counters;
    }

    /** Returns the sum of a disk's {@link ChunkHealthEvaluator#copiesToReplace}. */
    Sum shardsToReplace(DiskId disk) {
        return decode(rows.findBytes(ChunkKeys.diskSums(disk))).getOrDefault(TO_REPLACE, Sum.ZERO);
    }

    /** Returns the sum of {@link ShardId#checksum} over the copies that are stored on a disk. */
    long checksum(DiskId disk) {
        return decode(rows.findBytes(ChunkKeys.diskSums(disk)))
                .getOrDefault(STORED, Sum.ZERO)
                .bytes();
    }

    private void addStored(ChunkId chunk, ChunkRow row, ChunkRow except, int sign) {
        for (ShardHolder copy : row.holders()) {
            if (copy.state() == ShardState.STORED && !except.holders().contains(copy)) {
                long checksum = new ShardId(chunk, copy.index()).checksum();
                add(ChunkKeys.diskSums(copy.disk()), STORED, new Sum(sign, sign * checksum));
            }
        }
    }

    private void addChunk(ChunkRow row, int sign) {
        if (row.level() != ChunkLevels.NONE) {
            byte[] coding = CODING.encodeOldest(ChunkTally.coding(row.shape()));
            add(new KeyBuilder('n').bytes(coding).key(), row.level(), ChunkTally.sum(row, sign));
        }
    }

    private void addShards(ChunkRow row, int sign) {
        for (ShardHolder copy : ChunkHealthEvaluator.copiesToReplace(row)) {
            long bytes = Objects.requireNonNull(row.shape()).shardSizeBytes();
            add(ChunkKeys.diskSums(copy.disk()), TO_REPLACE, new Sum(sign, sign * bytes));
        }
    }

    private void add(Bytes key, long level, Sum change) {
        Map<Long, Sum> sums = decode(rows.findBytes(key));
        sums.merge(level, change, Sum::plus);
        if (sums.isEmpty()) {
            rows.drop(key);
            return;
        }
        ByteBuffer row = ByteBuffer.allocate(sums.size() * 3 * Long.BYTES);
        sums.forEach((at, sum) -> row.putLong(at).putLong(sum.count()).putLong(sum.bytes()));
        rows.putBytes(key, row.array());
    }

    private static Map<Long, Sum> decode(byte @Nullable [] row) {
        Map<Long, Sum> sums = new TreeMap<>();
        ByteBuffer bytes = ByteBuffer.wrap(row == null ? new byte[0] : row);
        while (bytes.hasRemaining()) {
            sums.put(bytes.getLong(), new Sum(bytes.getLong(), bytes.getLong()));
        }
        return sums;
    }
}
