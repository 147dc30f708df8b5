package io.cyxcloud.ingest.rebuild;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.PlacementEvent.StreamAbandoned;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.StreamLabel;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.ingest.api.StreamCopier;
import io.cyxcloud.ingest.core.ChunkGeometry;
import io.cyxcloud.ingest.core.ChunkPlan;
import io.cyxcloud.ingest.core.LabelFooter;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.LabelCipher;
import io.cyxcloud.ingest.read.ChunkContent;
import io.cyxcloud.ingest.read.ReaderDependencies;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.ingest.write.ChunkWriter;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Copies streams chunk by chunk, with new ids and labels. It uses only shards that match their
 * hash, and holds a few stripes at a time. Thread-safe.
 */
public final class CiphertextCopier implements StreamCopier {
    /** Short, because an unfinished copy of a purged object stays on the disks for this long. */
    private static final long LEASE_MS_MIN = 3_600_000;

    /** The lease lets a large object be copied at 2 MB/s. */
    private static final long BYTES_PER_LEASE_MS = 2_000;

    private final ReaderDependencies reads;
    private final ChunkWriter writer;
    private final LabelCipher labels;
    private final DataPathLog log;

    public CiphertextCopier(
            ReaderDependencies reads, ChunkWriter writer, LabelCipher labels, DataPathLog log) {
        this.reads = reads;
        this.writer = writer;
        this.labels = labels;
        this.log = log;
    }

    @Override
    public boolean isStoredAs(Streamed body, StorageClass storageClass) {
        return firstSlices(body)
                .filter(stream -> stream.chunkCount() > 0)
                .allMatch(stream -> locate(stream, 0).storageClass().equals(storageClass.name()));
    }

    @Override
    public Streamed copy(
            Streamed body,
            StorageClass requested,
            StreamOrigin origin,
            long modifiedMs,
            Progress progress)
            throws InterruptedIOException {
        if (!body.hasOnlyWholeStreams()) {
            throw new IllegalArgumentException("only whole streams can be copied");
        }
        StorageClass storageClass = reads.directory().fit(requested);
        long leaseEndMs =
                reads.directory().leaseClockMs()
                        + Math.min(
                                LEASE_MS_MIN + body.lengthBytes() / BYTES_PER_LEASE_MS,
                                StreamManifest.LEASE_MS_MAX);
        int labelledCount = (int) firstSlices(body).filter(s -> s.chunkCount() > 0).count();
        // A new id, so that salvage does not mix these parts with the original ones.
        UploadId upload = new UploadId(UUID.randomUUID());
        List<StreamManifest> copies = new ArrayList<>();
        try {
            for (StreamManifest from : body.streams()) {
                boolean isFirst = from.contentOffsetBytes() == 0;
                StreamId id = isFirst ? writer.newStreamId() : copies.getLast().stream();
                StreamManifest to = from.withStream(id).withLease(leaseEndMs);
                copies.add(to);
                if (isFirst) {
                    var label =
                            new StreamLabel(
                                    labelledCount > 1
                                            ? origin.asPart(upload, copies.size())
                                            : origin,
                                    storageClass.name(),
                                    to.key(),
                                    to.chunkSizeBytes(),
                                    to.chunkSizeBytesMax(),
                                    modifiedMs,
                                    labelledCount);
                    Bytes encrypted = Bytes.copyOf(labels.encrypt(id, label));
                    for (int index = 0; index < to.chunkCount(); index++) {
                        progress.onChunk(
                                copyChunk(locate(from, index), to, encrypted, storageClass));
                    }
                }
            }
            return new Streamed(copies);
        } catch (InterruptedIOException | RuntimeException e) {
            abandon(new Streamed(copies));
            throw e;
        }
    }

    /** Returns one manifest for each whole stream. */
    private static Stream<StreamManifest> firstSlices(Streamed body) {
        return body.streams().stream().filter(stream -> stream.contentOffsetBytes() == 0);
    }

    @Override
    public void abandon(Streamed copy) {
        boolean interrupted = Thread.interrupted(); // It would fail the appends.
        for (StreamManifest stream : firstSlices(copy).toList()) {
            var _ = log.append(new StreamAbandoned(stream.stream(), System.currentTimeMillis()));
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the length of the new chunk. */
    private int copyChunk(
            ChunkLocation from, StreamManifest to, Bytes label, StorageClass storageClass)
            throws InterruptedIOException {
        int index = from.chunk().position();
        int plainBytes = new ChunkPlan(to.sizes(), to.lengthBytes()).chunkLengthBytes(index);
        int dataBytes = new ChunkGeometry(plainBytes).encryptedBytes();
        if (from.lengthBytes() < dataBytes) {
            throw new IngestException(
                    IngestException.Kind.CORRUPT,
                    "chunk " + from.chunk() + " is shorter than its manifest states");
        }
        byte[] tail = LabelFooter.tail(label, plainBytes, index == to.chunkCount() - 1);
        int lengthBytes = dataBytes + tail.length;
        int paddingBytes = Math.floorMod(-lengthBytes, storageClass.scheme().dataShards());
        ByteBuffer end = ByteBuffer.allocate(paddingBytes + tail.length).put(paddingBytes, tail);
        var content = new ChunkContent(from, false, reads);
        content.excludeUnverifiedShards();
        writer.copy(
                new ChunkId(to.stream(), index),
                storageClass,
                false,
                lengthBytes,
                to.leaseEndMs(),
                new Relabelled(content, dataBytes, end));
        return lengthBytes;
    }

    private ChunkLocation locate(StreamManifest stream, int index) {
        List<ChunkLocation> found = reads.directory().locate(stream.stream(), index, 1);
        if (found.isEmpty()) {
            throw new IngestException(
                    IngestException.Kind.UNREADABLE,
                    "chunk %d of %s has no placement in the event log"
                            .formatted(index, stream.stream()));
        }
        return found.getFirst();
    }

    /** Supplies the ciphertext, then the new padding and tail. */
    private static final class Relabelled implements ChunkWriter.Source {
        private final ChunkContent content;
        private final int dataBytes;
        private final ByteBuffer end;
        private int position;

        Relabelled(ChunkContent content, int dataBytes, ByteBuffer end) {
            this.content = content;
            this.dataBytes = dataBytes;
            this.end = end;
        }

        @Override
        public int next(byte[] into, int lengthMax) throws InterruptedIOException {
            if (position == dataBytes) {
                int length = Math.min(lengthMax, end.remaining());
                end.get(into, 0, length);
                return length;
            }
            int length = Math.min(lengthMax, dataBytes - position);
            content.read(position, into, length);
            position += length;
            return length;
        }
    }
}
