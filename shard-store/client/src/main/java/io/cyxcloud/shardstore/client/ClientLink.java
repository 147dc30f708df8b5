package io.cyxcloud.shardstore.client;

import io.cyxcloud.events.tls.TlsSnapshot;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.FrameLane;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.shardstore.protocol.PeerTls;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.netty.util.collection.LongObjectHashMap;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a disk, over TCP or QUIC. Verifies the peer's identity, exchanges HELLO, sends
 * requests and routes response frames to them. Frames for completed requests are dropped. Confined
 * to the channel's event loop.
 */
final class ClientLink {
    /** The disk has long discarded an upload that was idle for this long. */
    private static final long UPLOAD_IDLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(15);

    /** Limits the reconnections to a disk that has yet to get its certificate from a new CA. */
    private static final long AGE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    private final PeerIdentity expected;
    private final DiskConnection owner;
    private final ShardClientConfig config;
    private final int quicRequestsMax;
    private final LinkChannel channel;
    private final LongObjectHashMap<Request<?>> inFlight = new LongObjectHashMap<>();

    /** The time of the last piece of each open upload. */
    private final Map<Long, Long> uploads = new HashMap<>();

    /** This end's certificate and, after the handshake, the disk's. */
    private final List<X509Certificate> certificates = new ArrayList<>();

    private int requestsMax;
    private int bytesMax;
    private int bodyBytesMax;
    private long bytesInFlight;
    private long lastRequestId;
    private long readNanos = System.nanoTime();
    private long helloNanos;
    private int version;
    private boolean verified;
    private boolean closed;
    private @Nullable FrameLane control;
    private @Nullable ShardException cause;

    ClientLink(
            DiskId disk,
            DiskConnection owner,
            ShardClientConfig config,
            TransportConfig transport,
            LinkChannel channel) {
        expected = new PeerIdentity(PeerRole.DISK, disk.value());
        this.owner = owner;
        this.config = config;
        this.quicRequestsMax = transport.quicRequestsMax();
        this.channel = channel;
        certificates.add(owner.credentials().snapshot().certificate());
    }

    /** Verifies the peer after the TLS handshake and sends HELLO on the control lane. */
    void begin(SSLSession session, FrameLane first) {
        try {
            PeerIdentity peer = PeerTls.peer(session);
            if (!peer.equals(expected)) {
                abort(
                        new ShardException(
                                ShardFailure.REJECTED,
                                "connected to " + peer + " instead of " + expected));
                return;
            }
        } catch (ShardException e) {
            abort(e);
            return;
        }
        certificates.add(PeerTls.certificate(session));
        verified = true;
        control = first;
        helloNanos = System.nanoTime();
        first.send(hello());
    }

    /** Leaves a revoked disk at once, and an outgoing CA without failing a request. */
    void checkCertificates(long nowNanos) {
        TlsSnapshot files = owner.credentials().snapshot();
        if (files.isRevoked(certificates.getLast())) {
            abort(new ShardException(ShardFailure.UNAVAILABLE, expected + " is no longer trusted"));
        } else if (nowNanos - helloNanos > AGE_NANOS_MIN
                && certificates.stream().anyMatch(files::isSuperseded)) {
            owner.retire();
        }
    }

    private Frame.Hello hello() {
        return Frame.Hello.of(config.requestsInFlightMax(), config.bytesInFlightMax());
    }

    /** Handles a frame from any lane. The caller releases DATA buffers. */
    void read(Frame frame) {
        if (!verified) {
            return;
        }
        readNanos = System.nanoTime();
        switch (frame) {
            case Frame.Hello hello -> onHello(hello);
            case Frame.Failed failed when failed.requestId() == 0 ->
                    abort(new ShardException(failed.failure(), failed.message()));
            case Frame.Malformed malformed when malformed.requestId() == 0 ->
                    abort(new ShardException(ShardFailure.PROTOCOL, malformed.reason()));
            case Frame.Failed failed -> fail(failed);
            case Frame.Malformed malformed ->
                    end(
                            malformed.requestId(),
                            new ShardException(ShardFailure.PROTOCOL, malformed.reason()));
            case Frame.PutOk _,
                    Frame.GetBegin _,
                    Frame.Data _,
                    Frame.StatOk _,
                    Frame.Pong _,
                    Frame.DeleteOk _,
                    Frame.ChecksumOk _,
                    Frame.ListPage _ ->
                    onResponse(frame);
            case Frame.RequestStart _, Frame.Cancel _, Frame.Trace _ ->
                    abort(
                            new ShardException(
                                    ShardFailure.PROTOCOL, "unexpected request frame from a disk"));
        }
    }

    private void onHello(Frame.Hello hello) {
        if (isReady()) {
            abort(new ShardException(ShardFailure.PROTOCOL, "second HELLO"));
            return;
        }
        try {
            version = hello().negotiate(hello);
        } catch (ShardException e) {
            abort(e);
            return;
        }
        requestsMax = Math.min(config.requestsInFlightMax(), hello.requestsMax());
        bytesMax = Math.min(config.bytesInFlightMax(), hello.bytesMax());
        bodyBytesMax = hello.bodyBytesMax();
        owner.onReady(this, channel.roundTripNanos(System.nanoTime() - helloNanos));
    }

    private boolean isReady() {
        return version > 0;
    }

    private void onResponse(Frame frame) {
        Request<?> request = inFlight.get(frame.requestId());
        if (request == null) {
            if (frame.requestId() > lastRequestId) {
                abort(new ShardException(ShardFailure.PROTOCOL, "response to an unknown request"));
            }
            return;
        }
        try {
            if (request.accept(frame)) {
                end(request, null);
            }
        } catch (ShardException e) {
            cancel(request);
            end(request, e);
        }
    }

    private void fail(Frame.Failed failed) {
        if (failed.failure() == ShardFailure.BUSY && failed.retryAfterMs() > 0) {
            owner.pauseSending(failed.retryAfterMs());
        }
        end(
                failed.requestId(),
                new ShardException(
                        failed.failure(), failed.message(), failed.retryAfterMs(), null));
    }

    private void end(long requestId, ShardException failure) {
        Request<?> request = inFlight.get(requestId);
        if (request != null) {
            end(request, failure);
        }
    }

    private void end(Request<?> request, @Nullable ShardException failure) {
        inFlight.remove(request.id);
        bytesInFlight -= request.costBytes;
        owner.complete(request, failure);
        if (request.lane != null) {
            request.lane.finish();
        }
    }

    /** Returns whether the connection is not closing and has a lane for another request. */
    boolean canBegin() {
        return cause == null && channel.canOpenLane();
    }

    /** Returns whether the connection has capacity to start the request now. */
    boolean fits(Request<?> request) {
        return canBegin()
                && (inFlight.isEmpty()
                        || (inFlight.size() < requestsMax
                                && bytesInFlight + request.costBytes <= bytesMax));
    }

    void begin(Request<?> request) {
        request.id = ++lastRequestId;
        request.startedNanos = System.nanoTime();
        inFlight.put(request.id, request);
        bytesInFlight += request.costBytes;
        if (lastRequestId == quicRequestsMax && isQuic()) {
            owner.retire();
        }
        Frame.RequestStart start = request.start();
        if (!trackUpload(start, request.startedNanos)) {
            end(
                    request,
                    new ShardException(
                            ShardFailure.UNAVAILABLE, "the upload's connection was lost"));
            return;
        }
        channel.open((lane, failure) -> {
            if (lane == null) {
                if (inFlight.get(request.id) == request) {
                    end(
                            request,
                            new ShardException(
                                    ShardFailure.UNAVAILABLE, "cannot open a stream: " + failure));
                }
                return;
            }
            lane.pump().limitFrames(bodyBytesMax);
            if (inFlight.get(request.id) == request) {
                request.lane = lane;
                if (request.trace != null) {
                    lane.send(new Frame.Trace(request.id, request.trace));
                }
                lane.send(start);
                if (!request.completed) { // A failed write can close the connection.
                    request.onStarted(lane);
                }
            } else {
                lane.finish();
            }
        });
    }

    /** Returns false if the request continues an upload that began on another connection. */
    private boolean trackUpload(Frame.RequestStart start, long nowNanos) {
        if (start instanceof Frame.Abort abort) {
            uploads.remove(abort.uploadId());
        } else if (start instanceof Frame.UploadStep step) {
            if (uploads.remove(step.uploadId()) == null && step.offset() > 0) {
                return false;
            }
            if (step instanceof Frame.Write) {
                uploads.put(step.uploadId(), nowNanos);
            }
        }
        return true;
    }

    /** Drops abandoned uploads and returns whether any remain. */
    boolean expireUploads(long nowNanos) {
        uploads.values().removeIf(lastNanos -> nowNanos - lastNanos > UPLOAD_IDLE_NANOS_MAX);
        return !uploads.isEmpty();
    }

    boolean isQuic() {
        return control != null && control.isSingleRequest();
    }

    /** Returns the in-flight requests that were submitted before the given time. */
    List<Request<?>> submittedBefore(long nanos) {
        List<Request<?>> found = new ArrayList<>();
        for (Request<?> request : inFlight.values()) {
            if (request.submittedNanos - nanos < 0) {
                found.add(request);
            }
        }
        return found;
    }

    private static void cancel(Request<?> request) {
        if (request.lane != null) {
            request.lane.send(new Frame.Cancel(request.id));
        }
    }

    /**
     * Cancels and fails a request. Returns false if the request is not in flight on this
     * connection.
     */
    boolean abandon(Request<?> request, ShardException failure) {
        if (request.id == 0 || inFlight.get(request.id) != request) {
            return false;
        }
        boolean silent = readNanos - request.startedNanos < 0;
        cancel(request);
        if (failure.failure() == ShardFailure.TIMEOUT && (silent || request.hasUnsentBytes())) {
            if (cause == null) { // Set first, so that no queued request starts here.
                cause =
                        new ShardException(
                                ShardFailure.UNAVAILABLE,
                                "the disk has been unresponsive for too long");
            }
            end(request, failure);
            channel.close();
        } else {
            end(request, failure);
        }
        return true;
    }

    boolean isIdle() {
        return inFlight.isEmpty();
    }

    /** Closes the connection and fails all of its requests. */
    void abort(ShardException failure) {
        if (cause == null) {
            cause = failure;
        }
        channel.close();
    }

    /** Closes the connection unless HELLO has arrived, so that a silent peer blocks no request. */
    void abortUnlessReady() {
        if (!isReady()) {
            abort(new ShardException(ShardFailure.UNAVAILABLE, "timed out waiting for HELLO"));
        }
    }

    /** Starts queued requests after capacity may have become available. */
    void onCapacityChanged() {
        owner.drain();
    }

    void onLaneError(FrameLane lane, Throwable error) {
        if (!lane.isSingleRequest() || lane == control) {
            abort(new ShardException(ShardFailure.UNAVAILABLE, error.toString()));
        } else {
            lane.abort();
        }
    }

    /** Handles a closed lane, which ends the connection over TCP and a single request over QUIC. */
    void onLaneClosed(FrameLane lane) {
        if (!lane.isSingleRequest()) {
            onClosed();
            return;
        }
        if (lane == control) {
            abort(new ShardException(ShardFailure.UNAVAILABLE, "the disk closed the connection"));
            return;
        }
        for (Request<?> request : List.copyOf(inFlight.values())) {
            if (request.lane == lane) {
                end(request, new ShardException(ShardFailure.UNAVAILABLE, "stream closed"));
            }
        }
    }

    /** Fails all in-flight requests after the underlying channel has closed. */
    void onClosed() {
        if (closed) {
            return;
        }
        closed = true;
        ShardException failure =
                cause != null
                        ? cause
                        : new ShardException(ShardFailure.UNAVAILABLE, "connection closed");
        cause = failure;
        boolean wasIdle = inFlight.isEmpty();
        // Notify the owner first, so that it starts no new requests on this connection.
        owner.onClosed(this, failure, isReady(), wasIdle);
        for (Request<?> request : List.copyOf(inFlight.values())) {
            end(request, failure);
        }
    }
}
