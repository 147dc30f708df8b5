package io.cyxcloud.perf.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * The baseline for raw disk throughput with group commit. One thread appends all pending shards to
 * a file and syncs once, without headers, hashes or an index.
 */
final class SequentialTarget implements StoreTarget {
    private final FileChannel channel;
    private final ByteBuffer bytes;
    private final LinkedBlockingQueue<CompletableFuture<Void>> waiting =
            new LinkedBlockingQueue<>();
    private volatile boolean stopping;
    private final Thread writer;

    SequentialTarget(Path directory, ShardSource source) throws IOException {
        Files.createDirectories(directory);
        this.channel =
                FileChannel.open(
                        directory.resolve("log"),
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.WRITE);
        this.bytes = source.payload().nioBuffer();
        this.writer = Thread.ofPlatform().name("sequential").start(this::run);
    }

    private void run() {
        List<CompletableFuture<Void>> batch = new ArrayList<>();
        try {
            while (true) {
                batch.clear();
                batch.add(waiting.take());
                waiting.drainTo(batch);
                if (stopping) {
                    return;
                }
                for (int i = 0; i < batch.size(); i++) {
                    ByteBuffer one = bytes.duplicate();
                    while (one.hasRemaining()) {
                        channel.write(one);
                    }
                }
                channel.force(false);
                batch.forEach(done -> done.complete(null));
            }
        } catch (IOException | InterruptedException e) {
            batch.forEach(done -> done.completeExceptionally(e));
        }
    }

    @Override
    public void put(long number) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        waiting.add(done);
        done.join();
    }

    @Override
    public void close() throws IOException {
        stopping = true;
        waiting.add(new CompletableFuture<>());
        try {
            writer.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        channel.close();
    }
}
