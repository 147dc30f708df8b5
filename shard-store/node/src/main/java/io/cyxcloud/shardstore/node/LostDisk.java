package io.cyxcloud.shardstore.node;

import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.kafka.ShardPublisher;
import java.nio.file.Path;

/**
 * A disk that could not be opened.
 *
 * @param reason one-line explanation for the operator
 */
record LostDisk(Path directory, String reason) {
    /** Reports the disk's shards as missing, as far as its index is still readable. */
    void report(ShardPublisher publisher) {
        publisher.reportMissing(visitor -> ShardEngine.readIndex(directory, visitor));
    }
}
