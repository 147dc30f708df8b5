package io.cyxcloud.shardstore.protocol;

import io.cyxcloud.events.value.ShardId;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes the bodies of list frames. {@link FrameFormat} documents the layouts. */
final class InventoryFormat {
    private static final int SHARD_SIZE_BYTES = 24;

    private InventoryFormat() {}

    static void writeRange(ByteBuf out, ShardRange range) {
        writeBound(out, range.after());
        writeBound(out, range.upTo());
    }

    static ShardRange readRange(ByteBuf in) {
        Optional<ShardId> after = readBound(in);
        return new ShardRange(after, readBound(in));
    }

    private static void writeBound(ByteBuf out, Optional<ShardId> end) {
        if (end.isPresent()) {
            FrameFormat.writeShard(out, end.get());
        } else {
            out.writeLong(-1).writeLong(-1).writeLong(-1);
        }
    }

    private static Optional<ShardId> readBound(ByteBuf in) {
        int at = in.readerIndex();
        if (in.getLong(at) == -1 && in.getLong(at + 8) == -1 && in.getLong(at + 16) == -1) {
            in.skipBytes(SHARD_SIZE_BYTES);
            return Optional.empty();
        }
        return Optional.of(FrameFormat.readShard(in));
    }

    static void writePage(ByteBuf out, ShardPage page) {
        out.writeByte(page.more() ? 1 : 0).writeZero(3).writeInt(page.shards().size());
        for (ShardPage.Entry entry : page.shards()) {
            FrameFormat.writeShard(out, entry.id());
            out.writeInt(entry.stat().sizeBytes()).writeBytes(entry.stat().blake3().toBuffer());
        }
    }

    static ShardPage readPage(ByteBuf in, int bodyBytes) {
        int more = in.readUnsignedByte();
        FrameFormat.check(more <= 1, "more", more);
        in.skipBytes(3);
        int count = in.readInt();
        FrameFormat.check(
                count >= 0
                        && count <= ShardLimits.PAGE_SHARDS_MAX
                        && bodyBytes == 8 + FrameFormat.ENTRY_SIZE_BYTES * count,
                "count",
                count);
        List<ShardPage.Entry> shards = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            ShardId shard = FrameFormat.readShard(in);
            int size = FrameFormat.readShardSize(in, "size");
            shards.add(new ShardPage.Entry(shard, new ShardStat(size, FrameFormat.readHash(in))));
        }
        return new ShardPage(shards, more == 1);
    }
}
