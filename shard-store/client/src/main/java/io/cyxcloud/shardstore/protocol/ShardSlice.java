package io.cyxcloud.shardstore.protocol;

import io.netty.buffer.ByteBuf;
import java.util.zip.CRC32C;

/**
 * Consecutive complete 64 KiB blocks of a shard with their checksums. A range read returns the
 * covering blocks so that the receiver can verify them before extracting the range. Only the
 * shard's last block may be short. An empty range has no blocks.
 *
 * <p>Owns one reference of {@code blocks}, which the receiver must release.
 */
public final class ShardSlice {
    private final ByteBuf blocks;
    private final int firstBlock;
    private final int[] crcs;

    /**
     * Creates a slice and takes over one reference of {@code blocks}.
     *
     * @param blocks the shard's bytes starting at offset {@code firstBlock * 64 KiB}
     * @param crcs the stored CRC32C of each block, not recomputed from these bytes; the array is
     *     not copied and must not be modified
     */
    public ShardSlice(ByteBuf blocks, int firstBlock, int[] crcs) {
        if (firstBlock < 0 || crcs.length != ShardLimits.blockCount(blocks.readableBytes())) {
            throw new IllegalArgumentException(
                    crcs.length
                            + " checksums for "
                            + blocks.readableBytes()
                            + " bytes from block "
                            + firstBlock);
        }
        this.blocks = blocks;
        this.firstBlock = firstBlock;
        this.crcs = crcs;
    }

    /** Computes the checksums of the readable bytes and takes over one reference of them. */
    public static ShardSlice of(ByteBuf blocks, int firstBlock) {
        return new ShardSlice(blocks, firstBlock, crcsOf(blocks));
    }

    /** Returns the index of the block that contains byte {@code offset}. */
    public static int firstBlockOf(int offset) {
        return offset / ShardLimits.BLOCK_SIZE_BYTES;
    }

    /**
     * Returns the exclusive end offset of the blocks that cover a range.
     *
     * @param shardSizeBytes the shard's payload size, at least {@code offset + lengthBytes}
     */
    public static int coverEnd(int offset, int lengthBytes, int shardSizeBytes) {
        if (lengthBytes == 0) {
            return firstBlockOf(offset) * ShardLimits.BLOCK_SIZE_BYTES;
        }
        int end = ShardLimits.blockCount(offset + lengthBytes) * ShardLimits.BLOCK_SIZE_BYTES;
        return Math.min(end, shardSizeBytes);
    }

    /** Returns the size of the blocks that cover a range, in a shard of any size. */
    public static int coverBytesMax(int offset, int lengthBytes) {
        return coverEnd(offset, lengthBytes, ShardLimits.SHARD_SIZE_BYTES_MAX)
                - firstBlockOf(offset) * ShardLimits.BLOCK_SIZE_BYTES;
    }

    /** Returns the CRC32C of {@code lengthBytes} bytes at the absolute {@code index}. */
    public static int crc32c(ByteBuf bytes, int index, int lengthBytes) {
        CRC32C crc = new CRC32C();
        for (var part : bytes.nioBuffers(index, lengthBytes)) {
            crc.update(part);
        }
        return (int) crc.getValue();
    }

    /** Returns the CRC32C of each 64 KiB block of the readable bytes. */
    public static int[] crcsOf(ByteBuf bytes) {
        int[] crcs = new int[ShardLimits.blockCount(bytes.readableBytes())];
        for (int block = 0; block < crcs.length; block++) {
            crcs[block] = blockCrc(bytes, block);
        }
        return crcs;
    }

    private static int blockCrc(ByteBuf bytes, int block) {
        int start = block * ShardLimits.BLOCK_SIZE_BYTES;
        int length = Math.min(ShardLimits.BLOCK_SIZE_BYTES, bytes.readableBytes() - start);
        return crc32c(bytes, bytes.readerIndex() + start, length);
    }

    /** Throws {@link ShardException} (CORRUPT) when a block does not match its checksum. */
    public void verify() {
        for (int block = 0; block < crcs.length; block++) {
            if (blockCrc(blocks, block) != crcs[block]) {
                throw new ShardException(
                        ShardFailure.CORRUPT,
                        "block " + (firstBlock + block) + " checksum mismatch");
            }
        }
    }

    /**
     * Returns the requested range and transfers the slice's reference to the caller. If the blocks
     * do not cover the range, releases them and throws {@link ShardException} (PROTOCOL).
     */
    public ByteBuf extractRange(int offset, int lengthBytes) {
        long start = offset - (long) firstBlock * ShardLimits.BLOCK_SIZE_BYTES;
        if (start < 0 || lengthBytes < 0 || start + lengthBytes > blocks.readableBytes()) {
            // An empty range past the last block boundary needs no block.
            if (lengthBytes == 0) {
                return blocks.skipBytes(blocks.readableBytes());
            }
            blocks.release();
            throw new ShardException(
                    ShardFailure.PROTOCOL, "blocks do not cover " + offset + "+" + lengthBytes);
        }
        blocks.skipBytes((int) start);
        return blocks.writerIndex(blocks.readerIndex() + lengthBytes);
    }

    public ByteBuf blocks() {
        return blocks;
    }

    /** Returns the index of the first block within the shard. */
    public int firstBlock() {
        return firstBlock;
    }

    /** Returns the checksums in the form used by frames. */
    public BlockCrcs checksums() {
        return new BlockCrcs(crcs);
    }
}
