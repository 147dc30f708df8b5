package io.cyxcloud.shardstore.server;

import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardHandler;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the requests of one client, whether it is connected over the network or runs in this
 * process: checks its role, acquires budget, tracks its open uploads and calls the handler. Every
 * request that passes {@link #admit} must be given to {@link #release}. Thread-safe; never blocks.
 */
final class PeerSession {
    private static final Logger LOG = LoggerFactory.getLogger(PeerSession.class);

    private final ShardServerContext scope;
    private final PeerIdentity peer;
    private final InFlightBudget budget;
    private final ConcurrentHashMap<Long, ServedUpload> uploads = new ConcurrentHashMap<>();
    private volatile boolean closed;

    PeerSession(ShardServerContext scope, PeerIdentity peer) {
        this.scope = scope;
        this.peer = peer;
        ServerLimits limits = scope.limits();
        budget =
                new InFlightBudget(
                        limits.requestsPerConnectionMax(), limits.bytesPerConnectionMax());
    }

    Frame.Hello hello() {
        ServerLimits limits = scope.limits();
        return Frame.Hello.of(limits.requestsPerConnectionMax(), limits.bytesPerConnectionMax());
    }

    /**
     * Admits a request and returns null, or returns the reason for rejecting it.
     *
     * @param inOrder whether requests begin in the order in which the client sent them
     */
    @Nullable ShardException admit(Frame.RequestStart request, boolean inOrder) {
        String forbidden = forbidden(request);
        if (forbidden != null) {
            scope.counters().requestsRejected.increment();
            return new ShardException(ShardFailure.REJECTED, peer + " may not " + forbidden);
        }
        if (isFree(request)) {
            return null;
        }
        boolean continues = request instanceof Frame.UploadStep step && step.offset() > 0;
        ShardFailure rejection =
                closed
                        ? ShardFailure.UNAVAILABLE
                        : scope.admission().tryAcquire(budget, request.costBytes(), continues);
        if (rejection == null
                && request instanceof Frame.UploadStep step
                && (!continues || !inOrder)
                && !tryOpen(step.uploadId())) {
            release(request);
            rejection = ShardFailure.BUSY;
        }
        if (rejection == null) {
            return null;
        }
        scope.counters().requestsBusy.increment();
        return new ShardException(
                rejection,
                scope.self() + (rejection == ShardFailure.BUSY ? " is busy" : " is stopping"),
                scope.limits().retryAfterMs(),
                null);
    }

    /** Returns a description of the request if the peer's role does not permit it. */
    private @Nullable String forbidden(Frame.RequestStart request) {
        PeerRole role = peer.role();
        return switch (request) {
            case Frame.PutBegin _, Frame.UploadStep _ -> role.mayPut() ? null : "store shards";
            case Frame.Get _ -> role.mayGet() ? null : "read shards";
            case Frame.Stat _ -> role.mayGet() ? null : "stat shards";
            case Frame.Delete _ -> role.mayDelete() ? null : "delete shards";
            case Frame.Verify _ -> role.mayInspect() ? null : "verify shards";
            case Frame.ListShards _, Frame.Checksum _ -> role.mayInspect() ? null : "list shards";
            case Frame.Ping _, Frame.Abort _ -> null;
        };
    }

    /** These complete immediately and must also work on a busy node. */
    private static boolean isFree(Frame.RequestStart request) {
        return request instanceof Frame.Ping || request instanceof Frame.Abort;
    }

    /** Registers an upload unless it is known. Returns false if too many are open. */
    private boolean tryOpen(long uploadId) {
        if (uploads.containsKey(uploadId)) {
            return true;
        }
        if (!scope.admission().tryOpenUpload(uploads.size())) {
            return false;
        }
        ServedUpload upload =
                new ServedUpload(
                        scope,
                        peer,
                        () -> {
                            uploads.remove(uploadId);
                            scope.admission().closeUpload();
                        });
        uploads.put(uploadId, upload);
        if (closed) {
            close(); // The first call may have missed this upload.
        }
        return true;
    }

    /**
     * Executes an admitted request. The future has the result of the handler's method, or null.
     *
     * @param payload the verified bytes of a put or write, which are released before completion
     */
    CompletableFuture<?> execute(Frame.RequestStart request, @Nullable ShardSlice payload) {
        ShardHandler handler = scope.handler();
        try {
            return switch (request) {
                case Frame.UploadStep step -> advance(step, payload);
                case Frame.Get get -> handler.get(peer, get.id(), get.offset(), get.lengthBytes());
                case Frame.PutBegin put ->
                        handler.put(peer, put.id(), Objects.requireNonNull(payload), put.blake3());
                case Frame.Abort abort -> abort(abort.uploadId());
                case Frame.Stat stat -> handler.stat(peer, stat.id());
                case Frame.Delete delete -> handler.delete(peer, delete.id());
                case Frame.Verify verify -> handler.verify(peer, verify.id());
                case Frame.ListShards list -> handler.list(peer, list.range(), list.countMax());
                case Frame.Checksum _ -> handler.checksum();
                case Frame.Ping _ -> CompletableFuture.completedFuture(null);
            };
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<Void> advance(Frame.UploadStep step, @Nullable ShardSlice piece) {
        ServedUpload upload = uploads.get(step.uploadId());
        if (upload != null) {
            return upload.submit(step, piece);
        }
        if (piece != null) {
            piece.blocks().release();
        }
        return CompletableFuture.failedFuture(
                new ShardException(
                        ShardFailure.UNAVAILABLE, "the upload has failed or was idle too long"));
    }

    private CompletableFuture<Void> abort(long uploadId) {
        ServedUpload upload = uploads.get(uploadId);
        if (upload != null) {
            upload.abort(new ShardException(ShardFailure.REJECTED, "the upload was aborted"));
        }
        return CompletableFuture.completedFuture(null);
    }

    /** Unwraps the failure of a request, and logs it if the handler did not expect it. */
    ShardException onFailure(Frame.RequestStart request, Throwable failure) {
        ShardException cause = ShardException.of(failure);
        if (cause.getCause() != null) {
            LOG.warn("{}: {} failed", scope.self(), request, cause);
        }
        return cause;
    }

    void release(Frame.RequestStart request) {
        if (!isFree(request)) {
            scope.admission().release(budget, request.costBytes());
        }
    }

    boolean hasUploads() {
        return !uploads.isEmpty();
    }

    void checkTimeouts(long nowNanos) {
        for (ServedUpload upload : uploads.values()) {
            upload.checkTimeouts(nowNanos);
        }
    }

    /** Aborts the open uploads and rejects further requests. Idempotent. */
    void close() {
        closed = true;
        for (ServedUpload upload : uploads.values()) {
            upload.abort(new ShardException(ShardFailure.UNAVAILABLE, "connection closed"));
        }
    }
}
