package io.cyxcloud.kafka.broker;

import io.cyxcloud.events.log.KafkaFields;
import io.cyxcloud.runtime.log.TopicDefinition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.Arrays;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.utils.Utils;

/**
 * Keeps the latest appends to a segment in memory, and serves reads from there. The page cache
 * cannot do this: every write changes the inode, which ext4 commits within five seconds.
 *
 * <p>Supports only what {@link FileRecords} calls. Closing discards what is in memory, and Kafka
 * syncs first unless the segment is deleted or its disk has failed. Thread-safe; a read never waits
 * for a write.
 */
final class WriteBehindChannel extends FileChannel {

    static final int TAIL_BYTES_MAX = TopicDefinition.UNSYNCED_BYTES_MAX;

    /** The bytes from {@code start} on. Those within the limit never change. */
    private record Tail(long start, ByteBuffer bytes) {}

    private final FileChannel file;
    private volatile Tail tail;

    private WriteBehindChannel(FileChannel file) throws IOException {
        this.file = file;
        this.tail = emptyAt(file.position());
    }

    /** Takes over a segment's later appends. Idempotent; requires the lock of its log. */
    static void install(FileRecords segment) throws IOException {
        if (!(segment.channel() instanceof WriteBehindChannel)) {
            KafkaFields.write(
                    FileRecords.class,
                    "channel",
                    segment,
                    new WriteBehindChannel(segment.channel()));
        }
    }

    /** Writes the tail to the file, without a sync. */
    synchronized void drain() throws IOException {
        Utils.writeFully(file.position(tail.start), tail.bytes.duplicate());
        tail = emptyAt(size());
    }

    @SuppressWarnings("ByteBufferBackingArray") // a tail starts at the start of its array
    @Override
    public synchronized int write(ByteBuffer source) throws IOException {
        if (!file.isOpen()) {
            throw new ClosedChannelException();
        }
        int count = source.remaining();
        int length = tail.bytes.limit() + count;
        byte[] array = tail.bytes.array();
        array = length <= array.length ? array : Arrays.copyOf(array, 2 * length);
        source.get(array, length - count, count);
        tail = new Tail(tail.start, ByteBuffer.wrap(array, 0, length));
        if (length > TAIL_BYTES_MAX) {
            drain();
        }
        return count;
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) {
        throw new UnsupportedOperationException();
    }

    @Override
    public int write(ByteBuffer source, long position) {
        throw new UnsupportedOperationException();
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        Tail current = tail;
        if (position < current.start) {
            return file.read(target, position);
        }
        int index = Math.toIntExact(position - current.start);
        if (index >= current.bytes.limit()) {
            return -1;
        }
        int count = Math.min(target.remaining(), current.bytes.limit() - index);
        target.put(current.bytes.slice(index, count));
        return count;
    }

    @Override
    public int read(ByteBuffer target) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) {
        throw new UnsupportedOperationException();
    }

    /** Only a listener without TLS calls this. */
    @Override
    public long transferTo(long position, long count, WritableByteChannel target)
            throws IOException {
        drain();
        return file.transferTo(position, count, target);
    }

    @Override
    public long size() {
        Tail current = tail;
        return current.start + current.bytes.limit();
    }

    @Override
    public synchronized FileChannel truncate(long size) throws IOException {
        drain();
        tail = emptyAt(file.truncate(size).position());
        return this;
    }

    @Override
    public void force(boolean includesMetadata) throws IOException {
        drain();
        file.force(includesMetadata);
    }

    @Override
    protected void implCloseChannel() throws IOException {
        file.close();
    }

    @Override
    public long position() {
        return size();
    }

    @Override
    public FileChannel position(long position) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count) {
        throw new UnsupportedOperationException();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileLock lock(long position, long size, boolean shared) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileLock tryLock(long position, long size, boolean shared) {
        throw new UnsupportedOperationException();
    }

    private static Tail emptyAt(long start) {
        return new Tail(start, ByteBuffer.allocate(0));
    }
}
