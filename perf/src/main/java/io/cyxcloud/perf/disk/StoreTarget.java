package io.cyxcloud.perf.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;

/** A store that the benchmark writes shards to durably. Thread-safe. */
interface StoreTarget extends AutoCloseable {
    /** The stores that are compared. */
    enum Kind {
        /** The engine with direct I/O. */
        ENGINE,
        /** One appending writer with group commit, as the disk's baseline. */
        SEQUENTIAL;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }

        StoreTarget open(Path directory, ShardSource source) throws IOException {
            return switch (this) {
                case ENGINE -> new EngineTarget(directory, source);
                case SEQUENTIAL -> new SequentialTarget(directory, source);
            };
        }
    }

    /** Writes a shard and returns once it is durable. */
    void put(long number) throws IOException, InterruptedException;

    @Override
    void close() throws IOException;
}
