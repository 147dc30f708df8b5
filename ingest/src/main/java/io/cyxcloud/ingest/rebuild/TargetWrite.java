package io.cyxcloud.ingest.rebuild;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.ingest.api.ShardRebuilder.Outcome;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardUpload;
import io.netty.buffer.ByteBuf;
import io.netty.util.ReferenceCountUtil;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Streams a copied or reconstructed shard to its target disk, window by window. The last window is
 * held back until the hash is known to be right, so a wrong shard is never stored, and a shard of
 * one window is a single put. Holds at most two windows. Must be closed. Not thread-safe.
 */
final class TargetWrite implements AutoCloseable {
    private final ShardTransport transport;
    private final DiskInfo target;
    private final ShardId shard;
    private final int sizeBytes;
    private final Blake3 hasher = new Blake3();
    private int receivedBytes;
    private @Nullable ShardUpload upload;
    private @Nullable CompletableFuture<Void> written;
    private @Nullable ByteBuf lastWindow;
    private @Nullable ShardException failure;

    TargetWrite(ShardTransport transport, DiskInfo target, ShardId shard, int sizeBytes) {
        this.transport = transport;
        this.target = target;
        this.shard = shard;
        this.sizeBytes = sizeBytes;
    }

    /** Adds the next window without taking ownership. Blocks until the previous one is consumed. */
    void add(ByteBuf window) {
        hasher.update(window.nioBuffer());
        receivedBytes += window.readableBytes();
        if (receivedBytes == sizeBytes) {
            lastWindow = window.retainedSlice();
        } else if (succeeds(written)) {
            if (upload == null) {
                upload = transport.open(target, shard, sizeBytes);
            }
            written = upload.write(window.retainedSlice());
        }
    }

    /** Returns whether the target has failed, so that further windows are of no use. */
    boolean hasFailed() {
        return failure != null;
    }

    /** Returns the hash of the windows added. */
    Bytes hash() {
        return hasher.digest();
    }

    /**
     * Stores the shard, unless its hash differs from the one that the target recorded earlier.
     *
     * @param sources the indexes of the shards that were read
     */
    Outcome finish(@Nullable Bytes recordedHash, List<Integer> sources) {
        Bytes hash = hash();
        if (failure == null && recordedHash != null && !recordedHash.equals(hash)) {
            return new Outcome.HashMismatch("the rebuilt shard does not match the recorded hash");
        }
        if (succeeds(written)) {
            ByteBuf window = Objects.requireNonNull(lastWindow);
            lastWindow = null;
            if (upload == null) {
                var _ = succeeds(transport.put(target, shard, window, hash));
            } else {
                var _ =
                        succeeds(
                                CompletableFuture.allOf(upload.write(window), upload.finish(hash)));
            }
        }
        return failure == null ? new Outcome.Rebuilt(sizeBytes, hash, sources) : failed(failure);
    }

    static Outcome.Failed failed(ShardException e) {
        return new Outcome.Failed(e.failure() + ": " + e.getMessage());
    }

    private boolean succeeds(@Nullable CompletableFuture<Void> request) {
        try {
            if (request != null && failure == null) {
                request.join();
            }
        } catch (CompletionException e) {
            failure = ShardException.of(e);
        }
        return failure == null;
    }

    @Override
    public void close() {
        ReferenceCountUtil.release(lastWindow);
        lastWindow = null;
        if (upload != null) {
            upload.abort();
        }
    }
}
