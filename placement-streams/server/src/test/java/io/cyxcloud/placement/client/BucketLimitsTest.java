package io.cyxcloud.placement.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.query.BucketReply.BucketDone;
import io.cyxcloud.placement.api.query.BucketReply.BucketRejected;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.model.SimulatedPlacement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the bucket limit, and bucket counts that exceed a page or the client's cache. */
class BucketLimitsTest {
    private final SimulatedPlacement placement = new SimulatedPlacement(2);
    private final Metadata metadata = client();

    @AfterEach
    void close() {
        metadata.close();
    }

    private Metadata client() {
        return new RoutedMetadata(placement.queries(), placement, Duration.ofSeconds(30));
    }

    private static CreateBucket create(String name, String owner, long limit) {
        return new CreateBucket(
                new CommandId(UUID.randomUUID()),
                name,
                new BucketId(UUID.randomUUID()),
                owner,
                "",
                1,
                false,
                limit,
                List.of(),
                RequestOrigin.UNKNOWN);
    }

    private static void assertRejected(BucketReply reply, Rejection reason) {
        assertThat(reply)
                .isInstanceOfSatisfying(
                        BucketRejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(reason));
    }

    @Test
    void theLimitCountsTheOwnersExistingBuckets() {
        CreateBucket last = create("two", "alice", 2);
        assertThat(metadata.execute(create("one", "alice", 2))).isInstanceOf(BucketDone.class);
        assertThat(metadata.execute(last)).isInstanceOf(BucketDone.class);
        assertThat(metadata.execute(last)).as("a retry").isInstanceOf(BucketDone.class);
        assertRejected(metadata.execute(create("three", "alice", 2)), Rejection.TOO_MANY_BUCKETS);
        assertRejected(metadata.execute(create("one", "alice", 2)), Rejection.BUCKET_EXISTS);
        assertThat(metadata.execute(create("other", "bob", 2))).isInstanceOf(BucketDone.class);
        assertThat(metadata.deleteBucket("one", RequestOrigin.UNKNOWN))
                .isInstanceOf(BucketDone.class);
        assertThat(metadata.execute(create("three", "alice", 2))).isInstanceOf(BucketDone.class);
        assertThat(metadata.execute(create("four", "alice", 0))).isInstanceOf(BucketDone.class);
    }

    @Test
    void pagesCoverEveryBucketOnce() {
        List<String> names = IntStream.range(0, 10_001).mapToObj("b%05d"::formatted).toList();
        names.forEach(name -> metadata.execute(create(name, "alice", 0)));
        for (int pageSize : new int[] {73, 1_000, 10_000}) { // 73 divides 10,001
            assertThat(
                            metadata.bucketPages(new FindBuckets("", "", "alice", pageSize))
                                    .flatMap(List::stream)
                                    .map(BucketRow::name)
                                    .toList())
                    .isEqualTo(names);
        }
    }

    @Test
    void aRecreatedBucketIsFoundAfterTheCacheOverflowed() {
        CreateBucket idle = create("idle", "alice", 0);
        // The cache chooses its victims, so a bucket that it never held stands for an evicted one.
        try (Metadata other = client()) {
            var _ = other.execute(idle);
        }
        var _ = metadata.execute(create("busy", "alice", 0));
        for (int i = 0; i < BucketDirectory.BUCKETS_CACHED_MAX; i++) {
            var _ = metadata.execute(create("b" + i, "bob", 0));
            var _ = metadata.resolve("busy");
        }
        try (Metadata other = client()) {
            for (String name : List.of("idle", "busy")) {
                assertThat(other.deleteBucket(name, RequestOrigin.UNKNOWN))
                        .isInstanceOf(BucketDone.class);
                var _ = other.execute(create(name, "alice", 0));
            }
        }
        assertThat(metadata.object(metadata.resolve("busy").orElseThrow().bucket(), "k")).isEmpty();
        assertThatThrownBy(() -> metadata.object(idle.bucket(), "k"))
                .isInstanceOf(MetadataUnavailableException.class);
        assertThat(metadata.object(metadata.resolve("idle").orElseThrow().bucket(), "k")).isEmpty();
    }
}
