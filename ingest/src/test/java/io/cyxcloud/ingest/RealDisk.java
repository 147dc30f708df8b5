package io.cyxcloud.ingest;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.protocol.NetThreads;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardHandler;
import io.cyxcloud.shardstore.protocol.ShardPage;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.protocol.ShardReceiver;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.shardstore.server.ServerLimits;
import io.cyxcloud.shardstore.server.ShardServer;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** A storage node with a real disk and a real socket, but without an event log. */
final class RealDisk implements ShardHandler, AutoCloseable {
    final DiskInfo info;
    private final Path directory;
    private final ShardEngine engine;
    private final ShardServer server;

    RealDisk(String name, Path directory, TlsFiles tls, NetThreads threads) throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        this.directory = directory;
        this.info =
                new DiskInfo(
                        new DiskId(name),
                        new DiskLocation("dc", name),
                        new DiskEndpoint("127.0.0.1", port),
                        1L << 30,
                        DiskHealth.HEALTHY);
        this.engine = ShardEngine.open(directory, EngineConfig.ofCapacity(1L << 30));
        this.server =
                new ShardServer(
                        info.id(), info.endpoint(), this, ServerLimits.standard(), tls, threads);
        server.start();
    }

    @Override
    public CompletableFuture<Void> put(
            PeerIdentity from, ShardId id, ShardSlice shard, Bytes blake3) {
        return engine.put(id, shard, blake3);
    }

    @Override
    public ShardReceiver open(PeerIdentity from, ShardId id, int lengthBytesMax) {
        return engine.upload(id, lengthBytesMax);
    }

    @Override
    public CompletableFuture<ShardSlice> get(
            PeerIdentity from, ShardId id, int offset, int lengthBytes) {
        return CompletableFuture.supplyAsync(() -> engine.read(id, offset, lengthBytes));
    }

    @Override
    public CompletableFuture<ShardStat> stat(PeerIdentity from, ShardId id) {
        return CompletableFuture.supplyAsync(() ->
                engine.stat(id)
                        .orElseThrow(
                                () -> new ShardException(ShardFailure.NOT_FOUND, id.toString())));
    }

    @Override
    public CompletableFuture<Void> delete(PeerIdentity from, ShardId id) {
        return engine.delete(id);
    }

    @Override
    public CompletableFuture<ShardPage> list(PeerIdentity from, ShardRange range, int countMax) {
        return CompletableFuture.failedFuture(unsupported());
    }

    @Override
    public CompletableFuture<Long> checksum() {
        return CompletableFuture.failedFuture(unsupported());
    }

    @Override
    public CompletableFuture<ShardStat> verify(PeerIdentity from, ShardId id) {
        return CompletableFuture.failedFuture(unsupported());
    }

    private static ShardException unsupported() {
        return new ShardException(ShardFailure.REJECTED, "the data path does not use this request");
    }

    /** Flips one bit in the first byte of the shard on disk. */
    void flipOnDisk(ShardId id) throws IOException {
        ShardSlice slice = engine.read(id, 0, 64);
        byte[] prefix = new byte[64];
        slice.blocks().getBytes(slice.blocks().readerIndex(), prefix);
        slice.blocks().release();
        List<Path> files;
        try (Stream<Path> all = Files.walk(directory)) {
            files = all.filter(Files::isRegularFile).toList();
        }
        for (Path file : files) {
            try (FileChannel channel =
                    FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                ByteBuffer content = ByteBuffer.allocate((int) Math.min(channel.size(), 16 << 20));
                channel.read(content, 0);
                for (int at = 0; at + 64 <= content.position(); at++) {
                    if (content.get(at) == prefix[0]
                            && content.slice(at, 64).equals(ByteBuffer.wrap(prefix))) {
                        byte flipped = (byte) (prefix[0] ^ 1);
                        channel.write(ByteBuffer.wrap(new byte[] {flipped}), at);
                        return;
                    }
                }
            }
        }
        throw new IllegalStateException(id + " is not in the first 16 MiB of any file");
    }

    /** Stops the server and keeps the disk. */
    void stopListening() {
        server.close();
    }

    @Override
    public void close() {
        server.close();
        engine.close();
    }
}
