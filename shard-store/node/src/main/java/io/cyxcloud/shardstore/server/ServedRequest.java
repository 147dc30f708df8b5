package io.cyxcloud.shardstore.server;

import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.protocol.DataPump;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** One in-flight request on the server. Confined to the connection's event loop. */
final class ServedRequest {
    final long id;

    /** Describes the request in log messages. */
    final Object description;

    final int costBytes;

    /** Set while a put is being received. */
    @Nullable PutBuffer putBuffer;

    /** Set while a get response is being sent. */
    DataPump.@Nullable Body body;

    /** The client's trace context, or null if the request is not traced. */
    @Nullable TraceContext trace;

    /** Whether the client has stopped waiting for the response. */
    boolean cancelled;

    ServedRequest(long id, Object description, int costBytes) {
        this.id = id;
        this.description = description;
        this.costBytes = costBytes;
    }

    /** Accumulates an incoming put in a buffer of the shard's size. */
    static final class PutBuffer {
        final ShardId shard;
        final ByteBuf payload;
        final Bytes blake3;
        long progressNanos = System.nanoTime();

        PutBuffer(ShardId shard, ByteBuf payload, Bytes blake3) {
            this.shard = shard;
            this.payload = payload;
            this.blake3 = blake3;
        }
    }
}
