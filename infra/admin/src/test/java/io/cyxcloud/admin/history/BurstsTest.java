package io.cyxcloud.admin.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionId;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class BurstsTest {
    private static final BucketId BUCKET = new BucketId(new UUID(0, 1));
    private final Bursts bursts = new Bursts(BUCKET, "p/", "alice"::equals);

    private void delete(BucketId bucket, String key, String principal, long atMs) {
        bursts.add(
                new ObjectEvent.ObjectDeleted(
                        bucket,
                        key,
                        new VersionId(new UUID(0, atMs)),
                        atMs,
                        0,
                        new RequestOrigin("b", principal, "", "")),
                atMs);
    }

    @Test
    void groupsByPrincipalUntilAPause() {
        delete(BUCKET, "p/2", "alice", 2_001);
        delete(BUCKET, "p/1", "alice", 1);
        delete(BUCKET, "p/3", "bob", 5);
        delete(BUCKET, "p/4", "alice", 4_002);
        delete(BUCKET, "other", "alice", 3_000);
        delete(new BucketId(new UUID(0, 2)), "p/5", "alice", 3_000);
        assertThat(bursts.newestFirst())
                .containsExactly(
                        new HistoryApi.Burst(4_002, 4_002, "alice", true, 1, "p/4"),
                        new HistoryApi.Burst(5, 5, "", true, 1, "p/3"),
                        new HistoryApi.Burst(1, 2_001, "alice", true, 2, "p/1"));
    }
}
