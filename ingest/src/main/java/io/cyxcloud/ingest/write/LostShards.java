package io.cyxcloud.ingest.write;

import io.cyxcloud.ingest.shards.ShardFailureReporter;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the shards of a chunk that no disk has stored, and reports each one once, but not before
 * the chunk is durable. Thread-safe.
 */
final class LostShards {
    private final ShardFailureReporter reports;
    private final List<ShardPush> lost = new ArrayList<>();
    private boolean durable;

    LostShards(ShardFailureReporter reports) {
        this.reports = reports;
    }

    /** Records a loss. Does not block. */
    void add(ShardPush push) {
        synchronized (this) {
            if (lost.contains(push)) {
                return;
            }
            lost.add(push);
            if (!durable) {
                return;
            }
        }
        reports.unwritten(push.shard, push.disk.id());
    }

    /** Reports the losses so far. Later ones are reported when they are added. */
    void chunkIsDurable() {
        List<ShardPush> missing;
        synchronized (this) {
            durable = true;
            missing = List.copyOf(lost);
        }
        for (ShardPush push : missing) {
            reports.unwritten(push.shard, push.disk.id());
        }
    }
}
