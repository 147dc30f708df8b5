package io.cyxcloud.ingest.checksum;

import io.cyxcloud.ingest.checksum.core.Md5State;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Computes the MD5 of one message, batched with concurrent messages when there are any. Bytes
 * handed to other threads are copied, so a buffer passed to {@link #update} may be reused. Not
 * thread-safe.
 */
public final class Md5 {
    private static final int STEP_BYTES = Md5State.BLOCK_SIZE_BYTES;

    /** The bytes copied at a time from off-heap memory. */
    private static final int COPIED_BYTES = 4 << 10;

    private final Md5Group group;
    private final long id;
    private final Md5State state = new Md5State();

    /**
     * Holds {@link #bufferedBytes} bytes that are not hashed yet. Grows to the group's block size
     * on demand.
     */
    private byte[] buffer = new byte[STEP_BYTES];

    private int bufferedBytes;

    /** The block submitted to the group. It precedes the buffered bytes. */
    private @Nullable Md5Block submitted;

    private int unreportedBytes;

    Md5(Md5Group group, long id) {
        this.group = group;
        this.id = id;
    }

    /** Adds the buffer's remaining bytes and advances its position. */
    public void update(ByteBuffer data) {
        recordProgress(data.remaining());
        if (group.shouldBatch()) {
            bufferForGroup(data);
        } else {
            hashDirectly(data);
        }
    }

    /** Returns the 16-byte MD5 digest. May be called only once. */
    public byte[] digest() {
        awaitSubmitted();
        return state.digest(buffer, 0, bufferedBytes);
    }

    private void recordProgress(int count) {
        unreportedBytes += Math.min(count, Md5Group.BLOCK_BYTES);
        if (unreportedBytes >= Md5Group.BLOCK_BYTES) {
            unreportedBytes = 0;
            group.recordActivity(id);
        }
    }

    private void bufferForGroup(ByteBuffer data) {
        while (data.hasRemaining()) {
            if (buffer.length < Md5Group.BLOCK_BYTES) {
                buffer = Arrays.copyOf(buffer, Md5Group.BLOCK_BYTES);
            }
            fill(data, Md5Group.BLOCK_BYTES);
            if (bufferedBytes == Md5Group.BLOCK_BYTES) {
                submitBlock();
            }
        }
    }

    private void submitBlock() {
        Md5Block previous = submitted;
        awaitSubmitted();
        Md5Block block = new Md5Block(state, buffer);
        buffer = previous == null ? new byte[Md5Group.BLOCK_BYTES] : previous.bytes;
        bufferedBytes = 0;
        submitted = block;
        group.submit(block);
    }

    private void hashDirectly(ByteBuffer data) {
        awaitSubmitted();
        if (bufferedBytes > 0) {
            fill(data, (bufferedBytes + STEP_BYTES - 1) / STEP_BYTES * STEP_BYTES);
        }
        hashBuffered();
        if (data.hasArray()) {
            int blocks = data.remaining() / STEP_BYTES;
            state.update(data.array(), data.arrayOffset() + data.position(), blocks);
            data.position(data.position() + blocks * STEP_BYTES);
        }
        if (data.remaining() > buffer.length && buffer.length < COPIED_BYTES) {
            buffer = new byte[COPIED_BYTES];
        }
        while (data.hasRemaining()) {
            fill(data, buffer.length);
            hashBuffered();
        }
    }

    /** Hashes the buffered bytes only if they form complete 64-byte blocks. */
    private void hashBuffered() {
        if (bufferedBytes % STEP_BYTES == 0) {
            state.update(buffer, 0, bufferedBytes / STEP_BYTES);
            bufferedBytes = 0;
        }
    }

    private void fill(ByteBuffer data, int upTo) {
        int count = Math.min(data.remaining(), upTo - bufferedBytes);
        data.get(buffer, bufferedBytes, count);
        bufferedBytes += count;
    }

    private void awaitSubmitted() {
        if (submitted != null) {
            group.awaitHashed(submitted);
            submitted = null;
        }
    }
}
