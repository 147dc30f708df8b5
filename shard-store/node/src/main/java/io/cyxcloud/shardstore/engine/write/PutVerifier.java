package io.cyxcloud.shardstore.engine.write;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.engine.index.ShardIndex;
import io.cyxcloud.shardstore.engine.log.IndexEntry;
import io.cyxcloud.shardstore.engine.log.PendingRecord;
import io.cyxcloud.shardstore.engine.log.RecordHeader;
import io.cyxcloud.shardstore.engine.log.RecordReader;
import io.cyxcloud.shardstore.engine.log.SegmentFiles;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Verifies incoming shards against their hash and against any shard stored under the same id. Uses
 * its own threads so that neither event loops nor the committer compute hashes. Records that need
 * writing go to the committer; all others are completed here.
 */
public final class PutVerifier {
    private static final int CLOSE_STEP_SECONDS = 10;

    private final SegmentFiles files;
    private final ShardIndex index;
    private final Consumer<PendingRecord> next;
    private final ThreadPoolExecutor threads;

    public PutVerifier(
            String name,
            SegmentFiles files,
            ShardIndex index,
            EngineConfig config,
            Consumer<PendingRecord> next) {
        this.files = files;
        this.index = index;
        this.next = next;
        this.threads =
                new ThreadPoolExecutor(
                        config.hashThreads(),
                        config.hashThreads(),
                        0,
                        TimeUnit.SECONDS,
                        new ArrayBlockingQueue<>(config.queueCountMax()),
                        Thread.ofPlatform().name("hasher-" + name + "-", 0).factory());
    }

    /**
     * Queues a record without blocking. The engine enforces {@code queueCountMax}, so the queue
     * cannot overflow.
     */
    public void submit(PendingRecord record) {
        threads.execute(() -> verify(record));
    }

    /** Waits for submitted records. Callers must not submit afterwards. */
    public void close() throws InterruptedException {
        threads.shutdown();
        boolean ended = false;
        while (!ended) {
            ended = threads.awaitTermination(CLOSE_STEP_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Verifies a record on the calling thread. */
    public void verify(PendingRecord record) {
        RecordHeader header = record.header();
        try {
            if (!hash(record.payload()).equals(header.blake3())) {
                throw new ShardException(
                        ShardFailure.CORRUPT, header.shard() + ": BLAKE3 mismatch");
            }
            Optional<IndexEntry> stored = index.find(header.shard());
            if (stored.isPresent() && !stored.get().blake3().equals(header.blake3())) {
                throw conflictingContent(header.shard());
            }
            if (stored.isPresent() && isIntact(header.shard(), stored.get())) {
                record.succeed();
                return;
            }
            record.setVerified(
                    ShardSlice.crcsOf(record.payload()),
                    stored.map(IndexEntry::position).orElse(null));
        } catch (RuntimeException e) {
            record.fail(
                    e instanceof ShardException
                            ? e
                            : new ShardException(ShardFailure.UNAVAILABLE, e.toString(), e));
            return;
        }
        next.accept(record);
    }

    static ShardException conflictingContent(ShardId id) {
        return new ShardException(
                ShardFailure.REJECTED, id + " is already stored with different content");
    }

    private boolean isIntact(ShardId id, IndexEntry entry) {
        try {
            RecordReader.read(files, id, entry, 0, entry.sizeBytes()).blocks().release();
            return true;
        } catch (ShardException e) {
            if (e.failure() == ShardFailure.CORRUPT) {
                return false;
            }
            throw e;
        }
    }

    private static Bytes hash(ByteBuf payload) {
        Blake3 hash = new Blake3();
        for (ByteBuffer part : payload.nioBuffers()) {
            hash.update(part);
        }
        return hash.digest();
    }
}
