package io.cyxcloud.shardstore.server;

import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.SerialExecutor;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardLimits;
import io.cyxcloud.shardstore.protocol.ShardReceiver;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One open upload. Its requests may arrive in any order, because DATA frames interleave and QUIC
 * streams are independent. It passes them to the handler by offset and upholds the rules of {@link
 * ShardReceiver}. Thread-safe: all state is confined to a serial executor.
 */
final class ServedUpload {
    /** A WRITE with its piece, or the FINISH. Another request's thread may apply it. */
    private record Step(
            Frame.UploadStep request,
            @Nullable ShardSlice piece,
            @Nullable TraceContext trace,
            CompletableFuture<Void> done) {}

    private final ShardServerContext scope;
    private final PeerIdentity peer;
    private final Runnable onEnded;
    private final SerialExecutor serial = new SerialExecutor();

    /** Steps that wait for earlier pieces. Each holds admission budget, which bounds the list. */
    private final List<Step> early = new ArrayList<>();

    private @Nullable ShardReceiver receiver;
    private int lengthBytesMax;
    private int writtenBytes;
    private long activeNanos = System.nanoTime();
    private boolean ended;
    private @Nullable ShardException failure;

    /**
     * Creates the upload.
     *
     * @param onEnded runs once, when the upload is finished or has failed
     */
    ServedUpload(ShardServerContext scope, PeerIdentity peer, Runnable onEnded) {
        this.scope = scope;
        this.peer = peer;
        this.onEnded = onEnded;
    }

    /** Executes a step in its turn. Takes ownership of the piece. */
    CompletableFuture<Void> submit(Frame.UploadStep request, @Nullable ShardSlice piece) {
        Step step = new Step(request, piece, TraceContext.current(), new CompletableFuture<>());
        serial.execute(() -> accept(step));
        return step.done();
    }

    private void accept(Step arrived) {
        activeNanos = System.nanoTime();
        if (!ended && arrived.request().offset() > writtenBytes) {
            early.add(arrived);
            return;
        }
        for (Step step = arrived; step != null; step = takeNext()) {
            apply(step);
        }
    }

    private @Nullable Step takeNext() {
        for (int index = 0; index < early.size(); index++) {
            if (ended || early.get(index).request().offset() <= writtenBytes) {
                return early.remove(index);
            }
        }
        return null;
    }

    private void apply(Step step) {
        if (!ended && !follows(step.request())) {
            fail(new ShardException(ShardFailure.PROTOCOL, "pieces overlap or are too long"));
        }
        if (ended) {
            reject(step);
            return;
        }
        var _ =
                TraceContext.within(step.trace(), () -> call(step))
                        .handle((_, error) -> {
                            if (error == null) {
                                step.done().complete(null);
                            } else {
                                ShardException cause = ShardException.of(error);
                                abort(cause);
                                step.done().completeExceptionally(cause);
                            }
                            return null;
                        });
    }

    private boolean follows(Frame.UploadStep request) {
        return request.offset() == writtenBytes
                && (receiver == null || writtenBytes + request.costBytes() <= lengthBytesMax);
    }

    private CompletableFuture<Void> call(Step step) {
        ShardSlice piece = step.piece();
        try {
            if (step.request() instanceof Frame.Write write && piece != null) {
                if (receiver == null) {
                    lengthBytesMax = write.lengthBytesMax();
                    receiver = scope.handler().open(peer, write.id(), lengthBytesMax);
                }
                writtenBytes += write.lengthBytes();
                return receiver.write(piece);
            }
            if (step.request() instanceof Frame.Finish finish && receiver != null) {
                end();
                return receiver.finish(finish.blake3());
            }
            throw new IllegalStateException("unexpected " + step.request());
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void reject(Step step) {
        if (step.piece() != null) {
            step.piece().blocks().release();
        }
        step.done()
                .completeExceptionally(
                        failure != null
                                ? failure
                                : new ShardException(ShardFailure.PROTOCOL, "piece after FINISH"));
    }

    /** Discards the shard, unless it is already finished. */
    void abort(ShardException cause) {
        serial.execute(() -> fail(cause));
    }

    /** Aborts the upload if the client has abandoned it or a piece is overdue. */
    void checkTimeouts(long nowNanos) {
        serial.execute(() -> {
            ServerLimits limits = scope.limits();
            // Twice the stall timeout, because the missing piece may be arriving slowly. Only
            // FINISH can follow a partial block, and writers send the two together.
            long limitMs =
                    receiver == null
                                    || !early.isEmpty()
                                    || writtenBytes % ShardLimits.BLOCK_SIZE_BYTES != 0
                            ? 2L * limits.stallTimeoutMs()
                            : limits.uploadIdleTimeoutMs();
            if (!ended && nowNanos - activeNanos > TimeUnit.MILLISECONDS.toNanos(limitMs)) {
                scope.counters().requestsStalled.increment();
                fail(new ShardException(ShardFailure.TIMEOUT, "timed out waiting for a piece"));
            }
        });
    }

    private void fail(ShardException cause) {
        if (ended) {
            return;
        }
        failure = cause;
        if (receiver != null) {
            receiver.abort();
        }
        end();
        while (!early.isEmpty()) {
            reject(early.removeFirst());
        }
    }

    private void end() {
        ended = true;
        onEnded.run();
    }
}
