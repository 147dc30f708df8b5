package io.cyxcloud.perf.disk;

import io.cyxcloud.shardstore.client.Transport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;

/** A store that the benchmark writes shards to durably and reads them from. Thread-safe. */
interface StoreTarget extends AutoCloseable {
    /** The stores that are compared. */
    enum Kind {
        /** The engine with direct I/O. */
        ENGINE,
        /** The engine with buffered I/O. */
        ENGINE_BUFFERED,
        /** One appending writer with group commit, as the disk's baseline. */
        SEQUENTIAL,
        /** The engine behind the real server and client, using TLS over TCP. */
        NODE_TCP,
        /** The engine behind the real server and client, using QUIC. */
        NODE_QUIC;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        StoreTarget open(Path directory, ShardSource source) throws IOException {
            return switch (this) {
                case ENGINE -> new EngineTarget(directory, source, true);
                case ENGINE_BUFFERED -> new EngineTarget(directory, source, false);
                case SEQUENTIAL -> new SequentialTarget(directory, source);
                case NODE_TCP -> new NodeTarget(directory, source, Transport.TCP);
                case NODE_QUIC -> new NodeTarget(directory, source, Transport.QUIC);
            };
        }
    }

    /** Writes a shard and returns once it is durable. */
    void put(long number) throws IOException, InterruptedException;

    /** Reads a range of a stored shard, verifying it if the store supports that. */
    void get(long number, int offset, int lengthBytes) throws IOException;

    @Override
    void close() throws IOException;
}
