package io.cyxcloud.ingest.rebuild;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.ingest.core.ChunkTail;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.read.ChunkContent;
import io.cyxcloud.ingest.read.ReadLatency;
import io.cyxcloud.ingest.read.ReaderDependencies;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.ingest.shards.ShardFailureReporter;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.ingest.shards.Workspace;
import io.cyxcloud.ingest.write.ChunkWriter;
import java.io.InterruptedIOException;
import java.util.Arrays;

/**
 * Stores a chunk again with another scheme. It copies the ciphertext and the label or pack index
 * unchanged, so it needs no key. Memory does not depend on the size of a stream's chunk; a pack is
 * held whole. Calls block. Thread-safe.
 */
public final class ChunkReencoder {
    private final ReaderDependencies reads;
    private final ChunkWriter writer;

    /**
     * Creates a re-encoder. Reads and writes have separate memory budgets, because a stripe is held
     * while its bytes are read.
     *
     * @param reporter the reporter name in events about missing or corrupt shards
     */
    public ChunkReencoder(
            IngestConfig config,
            ChunkDirectory directory,
            ShardTransport transport,
            DataPathLog log,
            String reporter) {
        var reports = new ShardFailureReporter(log, reporter);
        var latency = new ReadLatency(config.hedgeDelayMinMs(), config.hedgeDelayMaxMs());
        this.reads =
                new ReaderDependencies(directory, transport, reports, workspace(config), latency);
        this.writer = ChunkWriter.of(config, directory, transport, log, reports, workspace(config));
    }

    /**
     * Checks that the disks can serve a chunk.
     *
     * @throws IngestException {@code UNREADABLE}
     */
    public void requireReadable(ChunkLocation chunk, boolean pack) throws InterruptedIOException {
        new ChunkContent(chunk, pack, reads).read(0, new byte[1], 1);
    }

    /**
     * Copies a chunk, and returns when the copy is durable on its write quorum and placed in the
     * log. It uses only shards that match their hash, and reports those that do not.
     *
     * @param to an id that only this caller writes
     * @param storageClass has the scheme of the copy
     * @throws IngestException if the chunk cannot be read or the copy cannot be stored
     */
    public void copy(ChunkLocation from, boolean pack, ChunkId to, StorageClass storageClass)
            throws InterruptedIOException {
        var content = new ChunkContent(from, pack, reads);
        content.excludeUnverifiedShards();
        int lengthBytes = from.lengthBytes();
        byte[] end = new byte[ChunkTail.FOOTER_BYTES_MAX];
        content.read(content.paddedBytes() - end.length, end, end.length);
        int tailBytes = ChunkTail.lengthBytes(end, lengthBytes);
        if (pack && tailBytes == 0) {
            throw new IngestException(
                    IngestException.Kind.CORRUPT, "pack " + from.chunk() + " has no valid footer");
        }
        int paddingBytes = Math.floorMod(-lengthBytes, storageClass.scheme().dataShards());
        writer.copy(
                to,
                storageClass,
                pack,
                lengthBytes,
                reads.directory().leaseClockMs(),
                new Repadded(content, lengthBytes - tailBytes, paddingBytes, tailBytes));
    }

    private static Workspace workspace(IngestConfig config) {
        return new Workspace(config.bytesInFlightMax(), config.admissionTimeoutMs());
    }

    /** Supplies the data, then the new padding, then the tail. */
    private static final class Repadded implements ChunkWriter.Source {
        private final ChunkContent content;
        private final int dataBytes;
        private final int tailAt;
        private final int tailShift;
        private int position;

        Repadded(ChunkContent content, int dataBytes, int paddingBytes, int tailBytes) {
            this.content = content;
            this.dataBytes = dataBytes;
            this.tailAt = dataBytes + paddingBytes;
            this.tailShift = content.paddedBytes() - tailBytes - tailAt;
        }

        @Override
        public int next(byte[] into, int lengthMax) throws InterruptedIOException {
            int length = lengthMax;
            if (position < dataBytes) {
                length = Math.min(length, dataBytes - position);
                content.read(position, into, length);
            } else if (position < tailAt) {
                length = Math.min(length, tailAt - position);
                Arrays.fill(into, 0, length, (byte) 0);
            } else {
                content.read(position + tailShift, into, length);
            }
            position += length;
            return length;
        }
    }
}
