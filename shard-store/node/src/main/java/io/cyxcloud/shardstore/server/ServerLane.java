package io.cyxcloud.shardstore.server;

import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.FrameLane;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.collection.LongObjectHashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the frames of one lane and tracks its requests, which {@link ShardRequestDispatcher}
 * executes. A request ends exactly once, with a response, an ERROR or the closing of its lane, and
 * then releases its budget. DATA for an ended request is dropped, which drains the rest of a
 * rejected put.
 */
final class ServerLane extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(ServerLane.class);

    /** Unread response bytes, plus one DATA frame, above which the peer is disconnected. */
    private static final int UNREAD_BYTES_MAX = 1024 * 1024;

    private final ServerConnection connection;
    private final FrameLane lane;
    private final ShardRequestDispatcher dispatcher;
    private final LongObjectHashMap<ServedRequest> requests = new LongObjectHashMap<>();
    private long lastRequestId;
    private long activeNanos = System.nanoTime();
    private boolean control;
    private Frame.@Nullable Trace pendingTrace;

    /** Creates the handler. Called on the event loop during channel initialization. */
    ServerLane(ServerConnection connection, FrameLane lane) {
        this.connection = connection;
        this.lane = lane;
        dispatcher = new ShardRequestDispatcher(connection, this);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        dispatcher.setEventLoop(context.executor());
        connection.onLaneOpened(this);
        if (!lane.isSingleRequest()) {
            send(connection.hello());
        }
    }

    FrameLane lane() {
        return lane;
    }

    void limitFrames(int bodyBytesMax) {
        lane.pump().limitFrames(bodyBytesMax);
    }

    void send(Frame frame) {
        lane.send(frame);
        if (lane.bytesUnread() > UNREAD_BYTES_MAX && lane.isOpen()) {
            connection.scope.counters().requestsStalled.increment();
            log.info(
                    "{}: {} is not reading its responses",
                    connection.scope.self(),
                    connection.peer);
            lane.abort();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Frame frame = (Frame) message;
        try {
            if (!connection.isClosing() && lane.isOpen()) {
                read(frame);
            }
        } finally {
            if (frame instanceof Frame.Data data) {
                data.bytes().release();
            }
        }
    }

    private void read(Frame frame) {
        switch (frame) {
            case Frame.RequestStart start -> {
                if (acceptRequestId(start.requestId())) {
                    dispatcher.begin(start);
                }
            }
            case Frame.Trace trace -> pendingTrace = trace;
            case Frame.Data data -> receive(data);
            case Frame.Hello hello -> onHello(hello);
            case Frame.Cancel cancel -> {
                ServedRequest request = requests.get(cancel.requestId());
                if (request != null) {
                    cancel(request);
                }
            }
            case Frame.Malformed malformed -> onMalformed(malformed);
            case Frame.Failed failed ->
                    connection.close(
                            ShardFailure.UNAVAILABLE, "error from the peer: " + failed.message());
            case Frame.PutOk _,
                    Frame.GetBegin _,
                    Frame.StatOk _,
                    Frame.Pong _,
                    Frame.DeleteOk _,
                    Frame.ChecksumOk _,
                    Frame.ListPage _ ->
                    connection.close(
                            ShardFailure.PROTOCOL, "unexpected response frame from a client");
        }
    }

    private void onHello(Frame.Hello hello) {
        if (connection.onHello(hello) && lane.isSingleRequest()) {
            control = true; // This stream stays open as the connection's control stream.
            send(connection.hello());
        }
    }

    /** Validates a new request id. Closes the connection and returns false if it is invalid. */
    private boolean acceptRequestId(long requestId) {
        if (!connection.isNegotiated()) {
            connection.close(ShardFailure.PROTOCOL, "request before HELLO");
            return false;
        }
        if (requestId <= lastRequestId) {
            connection.close(ShardFailure.PROTOCOL, "request id " + requestId + " was used before");
            return false;
        }
        if (lane.isSingleRequest() && lastRequestId > 0) {
            connection.close(ShardFailure.PROTOCOL, "second request on a stream");
            return false;
        }
        lastRequestId = requestId;
        touch();
        return true;
    }

    private void receive(Frame.Data data) {
        ServedRequest request = requests.get(data.requestId());
        if (request != null) {
            connection.scope.counters().payloadBytesIn.add(data.bytes().readableBytes());
            dispatcher.receive(request, data.bytes());
        } else if (data.requestId() > lastRequestId) {
            connection.close(ShardFailure.PROTOCOL, "DATA for an unknown request");
        }
    }

    private void onMalformed(Frame.Malformed malformed) {
        connection.scope.counters().framesMalformed.increment();
        if (lane.isSingleRequest() && connection.isNegotiated() && !control) {
            endStream(malformed);
            return;
        }
        if (malformed.requestId() == 0 || !connection.isNegotiated()) {
            connection.close(ShardFailure.PROTOCOL, malformed.reason());
            return;
        }
        lastRequestId = Math.max(lastRequestId, malformed.requestId());
        ServedRequest request = requests.get(malformed.requestId());
        if (request != null) {
            abort(request, ShardFailure.PROTOCOL, malformed.reason());
        } else {
            send(
                    new Frame.Failed(
                            malformed.requestId(), ShardFailure.PROTOCOL, 0, malformed.reason()));
        }
    }

    private void endStream(Frame.Malformed malformed) {
        lastRequestId = Math.max(lastRequestId, malformed.requestId());
        if (lastRequestId == 0) {
            lane.abort();
            return;
        }
        send(new Frame.Failed(lastRequestId, ShardFailure.PROTOCOL, 0, malformed.reason()));
        cancelAll();
        lane.finish();
    }

    void add(ServedRequest request) {
        if (pendingTrace != null && pendingTrace.requestId() == request.id) {
            request.trace = pendingTrace.context();
        }
        requests.put(request.id, request);
    }

    void remove(ServedRequest request) {
        requests.remove(request.id);
        touch();
        lane.finish();
    }

    private void touch() {
        activeNanos = System.nanoTime();
        connection.touch();
    }

    boolean isIdle() {
        return requests.isEmpty();
    }

    void abort(ServedRequest request, ShardFailure failure, String message) {
        if (!request.cancelled) {
            send(new Frame.Failed(request.id, failure, 0, message));
            cancel(request);
        }
    }

    private void cancel(ServedRequest request) {
        if (!request.cancelled) {
            dispatcher.cancel(request);
        }
    }

    void checkTimeouts(long now) {
        if (!lane.isOpen()) {
            return;
        }
        long stallNanos = TimeUnit.MILLISECONDS.toNanos(connection.scope.limits().stallTimeoutMs());
        if (!lane.pump().isIdle() && now - lane.pump().progressNanos() > stallNanos) {
            connection.scope.counters().requestsStalled.increment();
            log.info("{}: {} reads too slowly", connection.scope.self(), connection.peer);
            lane.abort();
            return;
        }
        for (ServedRequest request : List.copyOf(requests.values())) {
            if (request.payload != null && now - request.progressNanos > stallNanos) {
                connection.scope.counters().requestsStalled.increment();
                abort(request, ShardFailure.TIMEOUT, "timed out waiting for DATA");
            }
        }
        if (lane.isSingleRequest() && !control && isIdle() && now - activeNanos > stallNanos) {
            lane.abort(); // The stream has sent no request or was never closed.
        }
    }

    void cancelAll() {
        for (ServedRequest request : List.copyOf(requests.values())) {
            cancel(request);
        }
        lane.pump().close();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent && lane.isSingleRequest()) {
            if (control) {
                connection.close(ShardFailure.UNAVAILABLE, "closed by the peer");
            } else if (isIdle()) {
                lane.finish();
            }
        }
        context.fireUserEventTriggered(event);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        lane.pump().pump();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        cancelAll();
        connection.onClosed(this);
        if (!lane.isSingleRequest()) {
            connection.onClosed();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        log.info(
                "{}: connection to {} failed: {}",
                connection.scope.self(),
                connection.peer,
                cause.toString());
        lane.abort();
    }
}
