package io.cyxcloud.backup.files;

import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.ingest.DataPath;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.api.ChunkTarget;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.ingest.read.LabelReader.LabelledChunk;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.shardstore.protocol.ShardUpload;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One read of a system stream through the ordinary read path. It observes the disks' failures, to
 * distinguish a damaged stream from an outage. Use an instance for one call.
 */
final class FileRead {
    private final ChunkLocation location;
    private final DataPath path;
    private volatile @Nullable ShardException outage;

    /**
     * Prepares a read.
     *
     * @param log receives reports of missing and corrupt shards
     */
    FileRead(
            ChunkLocation location,
            List<DiskInfo> disks,
            ShardTransport transport,
            KeyRing keys,
            DataPathLog log) {
        this.location = location;
        this.path =
                new DataPath(
                        FileStream.READ,
                        new OneChunk(location, disks),
                        new Observed(transport),
                        keys,
                        log,
                        "backup");
    }

    /** Returns the stream's label; empty if the stream is damaged or its key was destroyed. */
    Optional<LabelledChunk> label() throws IOException {
        try {
            return path.labels().readUnlessDestroyed(location).filter(LabelledChunk::last);
        } catch (IngestException e) {
            requireDamage(e);
            return Optional.empty();
        }
    }

    /** Returns the file's authenticated content; empty if the stream is damaged. */
    Optional<byte[]> content(StreamManifest manifest) throws IOException {
        if (manifest.lengthBytes() < 1 || manifest.lengthBytes() > BackupStore.FILE_BYTES_MAX + 1) {
            return Optional.empty();
        }
        ByteBuffer format = ByteBuffer.allocate(1);
        ByteBuffer content = ByteBuffer.allocate((int) manifest.lengthBytes() - 1);
        try {
            path.reader()
                    .read(
                            List.of(manifest),
                            0,
                            manifest.lengthBytes(),
                            bytes -> append(bytes, format, content));
        } catch (IngestException e) {
            requireDamage(e);
            return Optional.empty();
        }
        if (format.get(0) != FileStream.FORMAT) {
            throw new IOException(
                    "stream %s has format %d, which only a newer version of CyxCloud can read"
                            .formatted(manifest.stream(), format.get(0)));
        }
        return Optional.of(content.array());
    }

    /** Returns the error for a file that cannot be read although its disks respond. */
    static OperatorException damaged(String name) {
        return new OperatorException(
                name + " in the cluster's backup is damaged: too few of its shards are intact");
    }

    private static void append(ByteBuf bytes, ByteBuffer format, ByteBuffer content) {
        try {
            if (format.hasRemaining() && bytes.isReadable()) {
                format.put(bytes.readByte());
            }
            bytes.readBytes(content.limit(content.position() + bytes.readableBytes()));
        } finally {
            bytes.release();
        }
    }

    /** Throws unless the failure is permanent. A wrong key file must never look like damage. */
    private void requireDamage(IngestException failure) throws IOException {
        ShardException diskFailure = outage;
        String reason =
                switch (failure.kind()) {
                    case UNREADABLE, CORRUPT ->
                            diskFailure == null ? null : diskFailure.getMessage();
                    case KEY -> failure.getMessage() + ". Use the cluster's current key file.";
                    default -> String.valueOf(failure.getMessage());
                };
        if (reason != null) {
            throw new IOException("cannot read the log's backup: " + reason, failure);
        }
    }

    /** Records failures that say nothing about the shard itself. */
    private final class Observed implements ShardTransport {
        private final ShardTransport transport;

        Observed(ShardTransport transport) {
            this.transport = transport;
        }

        @Override
        public CompletableFuture<Void> put(
                DiskInfo disk, ShardId id, ByteBuf payload, Bytes blake3) {
            return transport.put(disk, id, payload, blake3);
        }

        @Override
        public ShardUpload open(DiskInfo disk, ShardId id, int lengthBytesMax) {
            return transport.open(disk, id, lengthBytesMax);
        }

        @Override
        public CompletableFuture<ByteBuf> get(
                DiskInfo disk, ShardId id, int offset, int lengthBytes) {
            return observe(transport.get(disk, id, offset, lengthBytes));
        }

        @Override
        public CompletableFuture<ShardStat> stat(DiskInfo disk, ShardId id) {
            return observe(transport.stat(disk, id));
        }

        /** The failure is recorded before the reader sees it. */
        private <T> CompletableFuture<T> observe(CompletableFuture<T> request) {
            return ShardTransport.cancellable(
                    request.exceptionally(e -> {
                        ShardException failure = ShardException.of(e);
                        if (failure.failure() != ShardFailure.NOT_FOUND
                                && failure.failure() != ShardFailure.CORRUPT) {
                            outage = failure;
                        }
                        throw failure;
                    }));
        }
    }

    private record OneChunk(ChunkLocation location, List<DiskInfo> disks)
            implements ChunkDirectory {
        @Override
        public ChunkTarget choose(ChunkId chunk, StorageClass storageClass) {
            throw new UnsupportedOperationException("a read places no chunks");
        }

        @Override
        public List<ChunkLocation> locate(StreamId stream, int firstChunk, int chunkCount) {
            return List.of(location);
        }

        @Override
        public Optional<DiskInfo> disk(DiskId id) {
            return disks.stream().filter(disk -> disk.id().equals(id)).findFirst();
        }
    }
}
