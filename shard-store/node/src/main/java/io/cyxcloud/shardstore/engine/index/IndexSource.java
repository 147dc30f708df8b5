package io.cyxcloud.shardstore.engine.index;

import java.nio.file.Path;

/** Opens an engine's index: RocksDB in production and an in-memory index in tests. */
public interface IndexSource {
    /** Opens the existing index, or creates an empty one if it is unreadable. */
    ShardIndex open();

    /** Replaces any existing index with an empty one. */
    ShardIndex create();

    static IndexSource rocks(Path directory, long cacheBytes) {
        return new IndexSource() {
            @Override
            public ShardIndex open() {
                return RocksIndex.open(directory, cacheBytes);
            }

            @Override
            public ShardIndex create() {
                return RocksIndex.create(directory, cacheBytes);
            }
        };
    }
}
