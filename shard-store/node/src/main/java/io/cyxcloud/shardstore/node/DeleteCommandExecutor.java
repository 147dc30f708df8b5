package io.cyxcloud.shardstore.node;

import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.disk.DiskCommand;
import io.cyxcloud.events.disk.DiskCommand.DeleteShards;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.kafka.ShardEventSink;
import io.cyxcloud.shardstore.protocol.ShardException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes shard delete commands. The publisher emits ShardDeleted for shards that existed, and
 * this class emits it for shards that did not. A shard that cannot be deleted now is skipped
 * without an event, because the command will be resent. Blocking; runs on the command thread.
 */
final class DeleteCommandExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(DeleteCommandExecutor.class);

    /**
     * Deletions share the write queue and its syncs with puts, so higher concurrency would crowd
     * out puts.
     */
    private static final int CONCURRENCY_MAX = 64;

    private final DiskId self;
    private final NodeDisks disks;
    private final ShardEventSink eventSink;
    private final InstantSource clock;

    DeleteCommandExecutor(
            DiskId self, NodeDisks disks, ShardEventSink eventSink, InstantSource clock) {
        this.self = self;
        this.disks = disks;
        this.eventSink = eventSink;
        this.clock = clock;
    }

    void execute(DiskCommand command) {
        switch (command) {
            case DeleteShards delete -> {
                List<ShardId> shards = delete.shards();
                for (int from = 0; from < shards.size(); from += CONCURRENCY_MAX) {
                    int end = Math.min(shards.size(), from + CONCURRENCY_MAX);
                    deleteAll(shards.subList(from, end));
                }
            }
        }
    }

    private void deleteAll(List<ShardId> shards) {
        List<CompletableFuture<?>> running = new ArrayList<>();
        for (ShardId shard : shards) {
            running.add(delete(shard));
        }
        for (CompletableFuture<?> deletion : running) {
            try {
                var _ = deletion.join();
            } catch (CompletionException e) {
                LOG.warn(
                        "disk {}: failed to delete a shard: {}",
                        self,
                        String.valueOf(e.getCause()));
            }
        }
    }

    private CompletableFuture<?> delete(ShardId shard) {
        try {
            boolean exists = disks.stat(shard).isPresent();
            CompletableFuture<Void> done = disks.delete(shard);
            return exists
                    ? done
                    : done.thenCompose(
                            _ -> eventSink.publish(new ShardDeleted(shard, self, clock.millis())));
        } catch (ShardException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
