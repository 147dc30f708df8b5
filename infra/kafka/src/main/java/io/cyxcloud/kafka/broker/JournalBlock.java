package io.cyxcloud.kafka.broker;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A block of a {@link JournalFile}. Blocks have a fixed size, so damage costs no other block, and a
 * client's data is never taken for a header. Integers are big-endian.
 *
 * <pre>
 * block   int32 CRC-32C of the rest, int32 group, extents, zeros
 * extent  int16 name length, int16 data length, int32 position, name, data
 * </pre>
 *
 * @param group the index of the first block that was synced with this one; -1 in the first block of
 *     an empty journal
 */
record JournalBlock(int group, List<Extent> extents) {
    static final int SIZE_BYTES = 4_096;

    private static final int HEADER_BYTES = 8;
    private static final int EXTENT_HEADER_BYTES = 8;

    /** Bytes of a segment, whose path is relative to the replica's directory. */
    record Extent(String file, int position, ByteBuffer data) {}

    /** Cuts extents into the blocks of one group. */
    static List<JournalBlock> pack(int group, List<Extent> extents) {
        List<JournalBlock> blocks = new ArrayList<>();
        int freeBytes = 0;
        for (Extent extent : extents) {
            int headerBytes = EXTENT_HEADER_BYTES + extent.file.getBytes(UTF_8).length;
            for (int done = 0; done < extent.data.limit(); ) {
                if (freeBytes <= headerBytes) {
                    blocks.add(new JournalBlock(group, new ArrayList<>()));
                    freeBytes = SIZE_BYTES - HEADER_BYTES;
                }
                int length = Math.min(extent.data.limit() - done, freeBytes - headerBytes);
                ByteBuffer part = extent.data.slice(done, length);
                blocks.getLast().extents.add(new Extent(extent.file, extent.position + done, part));
                freeBytes -= headerBytes + length;
                done += length;
            }
        }
        return blocks;
    }

    static byte[] encode(List<JournalBlock> blocks) {
        byte[] all = new byte[blocks.size() * SIZE_BYTES];
        for (int i = 0; i < blocks.size(); i++) {
            ByteBuffer out = slice(all, i).putInt(0).putInt(blocks.get(i).group);
            for (Extent extent : blocks.get(i).extents) {
                byte[] name = extent.file.getBytes(UTF_8);
                out.putShort((short) name.length).putShort((short) extent.data.limit());
                out.putInt(extent.position).put(name).put(extent.data.duplicate());
            }
            out.putInt(0, checksum(out));
        }
        return all;
    }

    /** Returns a block of a file's content, unless it is unused, torn or damaged. */
    static Optional<JournalBlock> decode(byte[] all, int index) {
        ByteBuffer in = slice(all, index);
        if (in.getInt() != checksum(in)) {
            return Optional.empty();
        }
        JournalBlock block = new JournalBlock(in.getInt(), new ArrayList<>());
        while (in.remaining() > EXTENT_HEADER_BYTES && in.getShort(in.position()) > 0) {
            byte[] name = new byte[in.getShort()];
            int length = in.getShort();
            int position = in.getInt();
            in.get(name);
            ByteBuffer data = in.slice(in.position(), length);
            block.extents.add(new Extent(new String(name, UTF_8), position, data));
            in.position(in.position() + length);
        }
        return Optional.of(block);
    }

    private static ByteBuffer slice(byte[] all, int index) {
        return ByteBuffer.wrap(all).slice(index * SIZE_BYTES, SIZE_BYTES);
    }

    private static int checksum(ByteBuffer block) {
        CRC32C crc = new CRC32C();
        crc.update(block.slice(Integer.BYTES, SIZE_BYTES - Integer.BYTES));
        return (int) crc.getValue();
    }
}
