package io.cyxcloud.perf.disk;

import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A process that stores shards from several threads until it is killed, and prints each shard's
 * number once it is durable. Its arguments are the directory, the shard size in bytes and the
 * number of writers.
 */
public final class RecoveryLoad {
    /** The prefix that distinguishes result lines from log output. */
    static final String DURABLE = "durable ";

    private static final long CAPACITY_BYTES = 1L << 40;

    private RecoveryLoad() {}

    public static void main(String[] arguments) {
        ShardSource source = new ShardSource(Integer.parseInt(arguments[1]));
        int writers = Integer.parseInt(arguments[2]);
        ShardEngine engine =
                ShardEngine.open(Path.of(arguments[0]), EngineConfig.ofCapacity(CAPACITY_BYTES));
        AtomicLong next = new AtomicLong();
        for (int i = 0; i < writers; i++) {
            Thread.ofPlatform()
                    .start(() -> {
                        while (true) {
                            long number = next.incrementAndGet();
                            engine.put(ShardSource.id(number), source.payload(), source.hash())
                                    .join();
                            System.out.println(DURABLE + number);
                        }
                    });
        }
    }
}
