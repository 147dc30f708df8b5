package io.cyxcloud.shardstore.server;

import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.shardstore.protocol.DataPump;
import io.cyxcloud.shardstore.protocol.Frame;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** One in-flight request on the server. Confined to the connection's event loop. */
final class ServedRequest {
    final long id;
    final Frame.RequestStart start;

    /** Set while a payload is being received. Its capacity is the announced length. */
    @Nullable ByteBuf payload;

    /** When the last bytes of the payload arrived. */
    long progressNanos = System.nanoTime();

    /** Set while a get response is being sent. */
    DataPump.@Nullable Body body;

    /** The client's trace context, or null if the request is not traced. */
    @Nullable TraceContext trace;

    /** Whether the client has stopped waiting for the response. */
    boolean cancelled;

    ServedRequest(Frame.RequestStart start) {
        this.id = start.requestId();
        this.start = start;
    }
}
