package io.cyxcloud.placement.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBucket;
import io.cyxcloud.placement.api.query.MetadataQuery.FindHeldShards;
import io.cyxcloud.placement.api.query.MetadataQuery.FindOwners;
import io.cyxcloud.placement.api.query.MetadataQuery.FindUsers;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.BucketResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.BucketsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.InvalidQueryResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.NotOwnerResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.OwnersResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnavailableResponse;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.protocol.QueryPeer;
import io.cyxcloud.placement.protocol.QueryProtocol;
import io.cyxcloud.placement.protocol.WakeupBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class QueryExecutorTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    private final Queue<CompletableFuture<Supplier<MetadataResponse>>> waits =
            new ConcurrentLinkedQueue<>();
    private final QueryExecutor executor = new QueryExecutor(new Backend(), 2);

    /**
     * A route whose waits the test completes. Its blocking path returns a distinct response, so
     * that tests can identify it.
     */
    private final class Backend implements MetadataRoute {
        @Override
        public MetadataResponse query(MetadataQuery query, Duration timeout) {
            return query instanceof FindOwners
                    ? new OwnersResponse(List.of())
                    : new NotOwnerResponse(query.partition());
        }

        @Override
        public Optional<CompletableFuture<Supplier<MetadataResponse>>> whenCurrent(
                MetadataQuery query) {
            if (!(query instanceof FindBucket)) {
                return Optional.empty();
            }
            CompletableFuture<Supplier<MetadataResponse>> wait = new CompletableFuture<>();
            waits.add(wait);
            return Optional.of(wait);
        }

        @Override
        public @Nullable MetadataResponse cachedResponse(MetadataQuery query) {
            return query.equals(new FindBucket("known"))
                    ? new BucketsResponse(List.of(), false, 0)
                    : null;
        }

        @Override
        public void close() {}
    }

    private static void completeWait(CompletableFuture<Supplier<MetadataResponse>> wait) {
        wait.complete(() -> new BucketResponse(null));
    }

    @AfterEach
    void stop() {
        executor.close();
    }

    private CompletableFuture<MetadataResponse> submit(MetadataQuery query, Duration timeout) {
        return submit(new QueryPeer("gateway", "g1"), query, timeout);
    }

    private CompletableFuture<MetadataResponse> submit(
            QueryPeer peer, MetadataQuery query, Duration timeout) {
        CompletableFuture<MetadataResponse> response = new CompletableFuture<>();
        executor.submit(
                peer,
                QueryProtocol.QUERY.encode(query),
                false,
                timeout,
                encoded -> response.complete(QueryProtocol.RESPONSE.decode(encoded)));
        return response.orTimeout(10, TimeUnit.SECONDS);
    }

    private List<CompletableFuture<MetadataResponse>> submitMany(int count) {
        List<CompletableFuture<MetadataResponse>> found = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            found.add(submit(new FindBucket("b" + i), LONG));
        }
        return found;
    }

    @Test
    void aDiskMayQueryOnlyItsOwnShards() {
        QueryPeer disk = new QueryPeer("disk", "n1");
        assertThat(submit(disk, new FindHeldShards(0, new DiskId("n1"), null, 1), LONG).join())
                .isEqualTo(new NotOwnerResponse(0));
        assertThat(submit(disk, new FindOwners(MetadataTable.CHUNKS), LONG).join())
                .isInstanceOf(OwnersResponse.class);
        for (MetadataQuery other :
                List.of(
                        new FindHeldShards(0, new DiskId("n2"), null, 1),
                        new FindBucket("b"),
                        new FindUsers())) {
            assertThat(submit(disk, other, LONG).join()).isInstanceOf(InvalidQueryResponse.class);
        }
    }

    @Test
    void respondsWhenWaitCompletes() {
        CompletableFuture<MetadataResponse> first = submit(new FindBucket("a"), LONG);
        CompletableFuture<MetadataResponse> second = submit(new FindBucket("b"), LONG);
        CompletableFuture<Supplier<MetadataResponse>> firstWait = waits.remove();

        completeWait(waits.remove());

        assertThat(second.join()).isEqualTo(new BucketResponse(null));
        assertThat(first).isNotDone();
        completeWait(firstWait);
        assertThat(first.join()).isEqualTo(new BucketResponse(null));
    }

    @Test
    void sendsCachedResponseOnCompletingThread() {
        CompletableFuture<MetadataResponse> response = submit(new FindBucket("known"), LONG);
        assertThat(response).as("a cached response still requires the wait").isNotDone();

        completeWait(waits.remove());

        assertThat(response).isCompletedWithValue(new BucketsResponse(List.of(), false, 0));
    }

    @Test
    void batchLimitsInlineReadsAndDefersTheRest() {
        List<CompletableFuture<MetadataResponse>> found = submitMany(100);

        WakeupBatch.run(
                3,
                () -> {
                    waits.forEach(QueryExecutorTest::completeWait);
                    assertThat(found).filteredOn(CompletableFuture::isDone).hasSize(3);
                });

        assertThat(found)
                .allSatisfy(one -> assertThat(one.join()).isEqualTo(new BucketResponse(null)));
    }

    @Test
    void servesAllReadyQueriesAndReleasesPermits() {
        for (int round = 0; round < 3; round++) {
            List<CompletableFuture<MetadataResponse>> found =
                    submitMany(QueryExecutor.QUERIES_IN_FLIGHT_MAX);
            assertThat(submit(new FindBucket("b"), LONG).join())
                    .isEqualTo(new UnavailableResponse("too many queries"));
            assertThat(submit(new FindOwners(MetadataTable.BUCKETS), LONG).join())
                    .isEqualTo(new OwnersResponse(List.of()));

            for (var wait = waits.poll(); wait != null; wait = waits.poll()) {
                completeWait(wait);
            }

            assertThat(found)
                    .allSatisfy(one -> assertThat(one.join()).isEqualTo(new BucketResponse(null)));
        }
    }

    @Test
    void timesOutOverdueQueryAndCancelsItsWait() {
        CompletableFuture<MetadataResponse> late = submit(new FindBucket("a"), Duration.ofNanos(1));
        CompletableFuture<MetadataResponse> other = submit(new FindBucket("b"), LONG);

        executor.expireOverdue();

        assertThat(late.join()).isInstanceOf(UnavailableResponse.class);
        assertThat(waits.remove()).isCancelled();
        assertThat(other).isNotDone();
    }

    @Test
    void fallsBackToBlockingPathWhenWaitFails() {
        CompletableFuture<MetadataResponse> response = submit(new FindBucket("a"), LONG);

        waits.remove().completeExceptionally(new IllegalStateException("gone"));

        assertThat(response.join()).isInstanceOf(NotOwnerResponse.class);
    }

    @Test
    void aResponseNamesNoExceptionClass() {
        var wrapped = new IllegalStateException(new IllegalStateException("no leader"));

        assertThat(UnavailableResponse.of("failed", wrapped).detail())
                .isEqualTo("failed: no leader");
        assertThat(UnavailableResponse.of("failed", new Error()).detail()).isEqualTo("failed");
    }

    @Test
    void failingQueryDoesNotAffectOthers() {
        CompletableFuture<MetadataResponse> bad = submit(new FindBucket("a"), LONG);
        CompletableFuture<MetadataResponse> broken = submit(new FindBucket("b"), LONG);
        CompletableFuture<MetadataResponse> good = submit(new FindBucket("c"), LONG);

        waits.remove()
                .complete(() -> {
                    throw new IllegalArgumentException("no name");
                });
        waits.remove()
                .complete(() -> {
                    throw new StackOverflowError("deep");
                });
        completeWait(waits.remove());

        assertThat(bad.join()).isEqualTo(new InvalidQueryResponse("no name"));
        assertThat(broken.join())
                .isEqualTo(new UnavailableResponse("the query failed; see the server's log"));
        assertThat(good.join()).isEqualTo(new BucketResponse(null));
    }
}
