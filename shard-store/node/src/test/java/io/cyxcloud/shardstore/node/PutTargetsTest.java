package io.cyxcloud.shardstore.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests that overlapping puts of a shard share one disk. */
final class PutTargetsTest {
    private static final ShardId SHARD =
            new ShardId(new ChunkId(new StreamId(new UUID(1, 2)), 0), 3);

    @Test
    void keepsTheDiskUntilTheLastPutEnds() {
        PutTargets<String> targets = new PutTargets<>();
        var aborted = targets.claim(SHARD, () -> "a");
        var slow = targets.claim(SHARD, () -> "b");
        aborted.release().run();
        aborted.release().run();
        var retried = targets.claim(SHARD, () -> "c");

        assertThat(slow.disk()).isEqualTo("a");
        assertThat(retried.disk()).isEqualTo("a");
        slow.release().run();
        assertThat(targets.find(SHARD)).contains("a");
        retried.release().run();
        assertThat(targets.find(SHARD)).isEmpty();
    }
}
