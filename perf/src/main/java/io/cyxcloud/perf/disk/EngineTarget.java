package io.cyxcloud.perf.disk;

import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import java.nio.file.Path;

/** Stores shards in the disk's engine, including checksums and indexing. */
final class EngineTarget implements StoreTarget {
    private static final long CAPACITY_BYTES = 1L << 40;
    private static final int LARGE_BYTES = 1 << 20;

    private final ShardEngine engine;
    private final ShardSource source;

    EngineTarget(Path directory, ShardSource source) {
        this.engine = ShardEngine.open(directory, config(source.sizeBytes()));
        this.source = source;
    }

    /** Returns the standard limits, with a queue large enough for 64 writers of large shards. */
    private static EngineConfig config(int sizeBytes) {
        EngineConfig preset = EngineConfig.ofCapacity(CAPACITY_BYTES);
        long queueBytes = sizeBytes > LARGE_BYTES ? 512L << 20 : preset.queueBytesMax();
        return new EngineConfig(
                preset.capacityBytes(),
                preset.freeBytesMin(),
                preset.shardSizeBytesMax(),
                preset.segmentSizeBytesMax(),
                queueBytes,
                preset.queueCountMax(),
                preset.batchBytesMax(),
                preset.coalesceBytesMax(),
                1 << 20,
                true, // direct I/O
                preset.maintenance());
    }

    @Override
    public void put(long number) {
        engine.put(ShardSource.id(number), source.payload(), source.hash()).join();
    }

    @Override
    public void close() {
        engine.close();
    }
}
