package io.cyxcloud.kafka.recovery;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** A file of Kafka record batches, any byte of which may be wrong. Blocking; not thread-safe. */
final class BatchFile implements AutoCloseable {
    private static final int WINDOW_BYTES = 256 << 10;

    /** Twice the controller's limit. A damaged length must not exhaust the heap. */
    private static final int BATCH_BYTES_MAX = 16 << 20;

    private final FileChannel channel;
    private final long sizeBytes;
    private ByteBuffer window = ByteBuffer.allocate(0);
    private long windowPosition;

    BatchFile(Path file) throws IOException {
        this.sizeBytes = Files.size(file);
        this.channel = FileChannel.open(file, StandardOpenOption.READ);
    }

    long sizeBytes() {
        return sizeBytes;
    }

    /**
     * Returns the batch at a position if its checksum matches. The checksum does not cover the
     * batch's offset and leader epoch.
     */
    @Nullable RecordBatch batchAt(long position) throws IOException {
        int size = claimedSize(position);
        if (size == 0) {
            return null;
        }
        ByteBuffer bytes = read(position, size);
        if (bytes.get(Records.MAGIC_OFFSET) != RecordBatch.MAGIC_VALUE_V2) {
            return null;
        }
        RecordBatch batch = MemoryRecords.readableRecords(bytes).firstBatch();
        return batch != null && batch.isValid() ? batch : null;
    }

    /**
     * Returns the size in bytes that the header at a position states, or 0 if that is impossible.
     */
    int claimedSize(long position) throws IOException {
        long left = sizeBytes - position;
        if (left < DefaultRecordBatch.RECORD_BATCH_OVERHEAD) {
            return 0;
        }
        int size =
                Records.LOG_OVERHEAD
                        + read(position, Records.LOG_OVERHEAD).getInt(Records.SIZE_OFFSET);
        return size >= DefaultRecordBatch.RECORD_BATCH_OVERHEAD
                        && size <= Math.min(left, BATCH_BYTES_MAX)
                ? size
                : 0;
    }

    private ByteBuffer read(long position, int length) throws IOException {
        if (position < windowPosition || position + length > windowPosition + window.capacity()) {
            // A new buffer, because the caller may still hold a batch in the previous one.
            window =
                    ByteBuffer.allocate(
                            (int) Math.min(Math.max(length, WINDOW_BYTES), sizeBytes - position));
            windowPosition = position;
            Utils.readFullyOrFail(channel, window, position, "record batches");
        }
        return window.slice((int) (position - windowPosition), length);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
