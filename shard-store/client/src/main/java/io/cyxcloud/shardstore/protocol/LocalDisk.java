package io.cyxcloud.shardstore.protocol;

import io.cyxcloud.events.value.DiskEndpoint;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A shard server as seen by the clients in its own process. They pass it the same requests as over
 * the network, but as objects and on their own threads. Thread-safe; no method blocks.
 */
public interface LocalDisk {
    /** Returns the address at which the disk also serves other processes. */
    DiskEndpoint endpoint();

    /** Opens a session with the permissions of the given identity. The caller must close it. */
    Session connect(PeerIdentity client);

    /** The counterpart of a network connection. */
    interface Session {
        /** Returns the limits that the client must observe to avoid BUSY. */
        Frame.Hello hello();

        /**
         * Executes a request. The pieces of an upload must be passed in order.
         *
         * @param payload the bytes of a {@link Frame.PayloadStart}; the disk takes one reference
         *     and releases it before the future completes
         * @return the result of the corresponding {@link ShardHandler} method, or null
         */
        CompletableFuture<?> call(Frame.RequestStart request, @Nullable ByteBuf payload);

        /** Returns a future that completes when either side has closed the session. */
        CompletableFuture<Void> closed();

        /** Aborts the session's open uploads and rejects further requests. Idempotent. */
        void close();
    }
}
