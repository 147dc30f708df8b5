package io.cyxcloud.shardstore.client;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.protocol.BlockCrcs;
import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.SerialExecutor;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardLimits;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.cyxcloud.shardstore.protocol.ShardUpload;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends each piece of a shard as a request of its own, so that the limits and timeouts of requests
 * apply to pieces and an idle upload holds nothing. Futures complete in the order of the calls.
 */
final class StreamedUpload implements ShardUpload {
    private record Step(Request<Void> request, CompletableFuture<Void> result) {}

    private final DiskRoute route;
    private final long uploadId;
    private final ShardId shard;
    private final int lengthBytesMax;

    // Confined to the caller.
    private int writtenBytes;
    private boolean finished;

    // Confined to the serial executor.
    private final SerialExecutor serial = new SerialExecutor();
    private final ArrayDeque<Step> outstanding = new ArrayDeque<>(4);
    private @Nullable Request<Void> first;
    private @Nullable ShardException failure;

    StreamedUpload(DiskRoute route, long uploadId, ShardId shard, int lengthBytesMax) {
        this.route = route;
        this.uploadId = uploadId;
        this.shard = shard;
        this.lengthBytesMax = lengthBytesMax;
    }

    @Override
    public CompletableFuture<Void> write(ByteBuf bytes) {
        int offset = writtenBytes;
        int length = bytes.readableBytes();
        if (finished
                || length == 0
                || offset % ShardLimits.BLOCK_SIZE_BYTES != 0
                || (long) offset + length > lengthBytesMax
                || lengthBytesMax > ShardLimits.SHARD_SIZE_BYTES_MAX) {
            bytes.release();
            return reject(
                    "invalid piece of %d bytes after %d of at most %d"
                            .formatted(length, offset, lengthBytesMax));
        }
        writtenBytes += length;
        BlockCrcs crcs = new BlockCrcs(ShardSlice.crcsOf(bytes));
        return send(
                new PutRequest(
                        id ->
                                new Frame.Write(
                                        id, uploadId, shard, lengthBytesMax, offset, length, crcs),
                        bytes));
    }

    @Override
    public CompletableFuture<Void> finish(Bytes blake3) {
        int length = writtenBytes;
        if (finished || length == 0 || blake3.size() != ShardLimits.HASH_SIZE_BYTES) {
            return reject("the upload is empty or already finished, or its hash is invalid");
        }
        finished = true;
        return send(
                UnaryRequest.withoutResult(
                        id -> new Frame.Finish(id, uploadId, length, blake3), Frame.PutOk.class));
    }

    @Override
    public void abort() {
        if (!finished) {
            serial.execute(() -> {
                if (failure == null) {
                    fail(new ShardException(ShardFailure.REJECTED, "the upload was aborted"));
                }
            });
        }
    }

    private CompletableFuture<Void> reject(String reason) {
        ShardException invalid =
                new ShardException(ShardFailure.REJECTED, "shard " + shard + ": " + reason);
        if (finished) {
            return CompletableFuture.failedFuture(invalid);
        }
        CompletableFuture<Void> result = new CompletableFuture<>();
        serial.execute(() -> {
            fail(invalid);
            result.completeExceptionally(failure == null ? invalid : failure);
        });
        return result;
    }

    private CompletableFuture<Void> send(Request<Void> request) {
        Step step = new Step(request, new CompletableFuture<>());
        serial.execute(() -> {
            outstanding.add(step);
            if (failure == null) {
                first = first == null ? request : first;
                route.submit(request);
            } else {
                request.complete(failure);
            }
            var _ =
                    request.future.handle((_, _) -> {
                        serial.execute(this::completeInOrder);
                        return null;
                    });
        });
        return step.result();
    }

    private void completeInOrder() {
        while (!outstanding.isEmpty() && outstanding.peek().request().future.isDone()) {
            Step step = outstanding.remove();
            CompletableFuture<Void> response = step.request().future;
            if (response.isCompletedExceptionally()) {
                fail(ShardException.of(response.exceptionNow()));
            }
            if (failure == null) {
                step.result().complete(null);
            } else {
                step.result().completeExceptionally(failure);
            }
        }
    }

    /** Records the first failure, cancels what is outstanding and makes the disk discard it all. */
    private void fail(ShardException cause) {
        if (failure != null) {
            return;
        }
        failure = cause;
        // Newest first, so that cancelling one piece does not start the next.
        for (Step step : outstanding.reversed()) {
            route.cancel(step.request(), cause);
        }
        if (first != null) {
            route.abort(uploadId, first);
        }
    }
}
