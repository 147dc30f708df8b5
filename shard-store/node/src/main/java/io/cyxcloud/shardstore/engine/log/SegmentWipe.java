package io.cyxcloud.shardstore.engine.log;

import io.cyxcloud.events.value.ShardId;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Destroys bytes in segments, by punching holes or else by writing zeros. Every operation is
 * idempotent, and durable after {@link SegmentFile#sync}. Not thread-safe.
 */
public final class SegmentWipe {
    private static final int PAGE = RecordCodec.ALIGNMENT_BYTES;
    private static final int STEP_BYTES = 128 << 10;
    private static final ByteBuffer ZEROS = AlignedBuffer.allocate(STEP_BYTES);

    private final SegmentFiles files;
    private final ByteBuffer page = AlignedBuffer.allocate(PAGE);

    public SegmentWipe(SegmentFiles files) {
        this.files = files;
    }

    /**
     * Destroys the payload of a dead shard record. The header stays and is flagged, because
     * compaction needs it to drop the tombstone.
     *
     * @param file the record's segment
     */
    public void payload(SegmentFile file, ShardId shard, LogPoint at, long recordBytes)
            throws IOException {
        RecordHeader header =
                read(at, page.clear()) ? RecordCodec.decode(page.flip(), at).orElse(null) : null;
        if (header == null) {
            range(file, at, recordBytes); // The header is damaged, or compaction punched it.
            return;
        }
        if (!header.shard().equals(shard) || header.recordBytes() != recordBytes) {
            throw new IOException("expected " + shard + " at " + at + ", found " + header.shard());
        }
        RecordCodec.wipe(page, header);
        file.write(page, at.offset());
        range(file, at.plus(PAGE), recordBytes - PAGE);
    }

    /** Destroys a range of whole pages, which must be within the file. */
    public void range(SegmentFile file, LogPoint from, long lengthBytes) throws IOException {
        if (lengthBytes <= 0 || files.punchHole(from, lengthBytes)) {
            return;
        }
        ByteBuffer found = ByteBuffer.allocate((int) Math.min(STEP_BYTES, lengthBytes));
        for (long done = 0; done < lengthBytes; done += STEP_BYTES) {
            int bytes = (int) Math.min(STEP_BYTES, lengthBytes - done);
            ByteBuffer zeros = ZEROS.slice(0, bytes);
            // Writing over a hole would need space.
            if (!read(from.plus(done), found.clear().limit(bytes)) || !found.flip().equals(zeros)) {
                file.write(zeros, from.offset() + done);
            }
        }
    }

    /** Returns false if the device cannot read the range, which may still accept a write. */
    private boolean read(LogPoint at, ByteBuffer into) throws IOException {
        try {
            files.read(at, 0, into);
            return true;
        } catch (IOException e) {
            if (!DiskErrors.isMediaError(e)) {
                throw e;
            }
            return false;
        }
    }
}
