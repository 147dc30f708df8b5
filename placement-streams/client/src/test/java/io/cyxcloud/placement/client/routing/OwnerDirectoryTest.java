package io.cyxcloud.placement.client.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.OwnersResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnavailableResponse;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.OwnedPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests how the owner of a partition is determined. */
class OwnerDirectoryTest {
    private static final MetadataTable TABLE = MetadataTable.OBJECTS;
    private static final QueryEndpoint A = new QueryEndpoint("a", 1);
    private static final QueryEndpoint B = new QueryEndpoint("b", 1);
    private static final QueryEndpoint C = new QueryEndpoint("c", 1);

    private final Map<QueryEndpoint, List<OwnedPartition>> reports = new ConcurrentHashMap<>();
    private final AtomicInteger queryCount = new AtomicInteger();

    /** An instance without an entry stays silent until the query times out. */
    private final OwnerDirectory directory = new OwnerDirectory(List.of(A, B), this::respond);

    private CompletableFuture<MetadataResponse> respond(
            QueryEndpoint to, MetadataQuery query, long withinMs) {
        queryCount.incrementAndGet();
        List<OwnedPartition> reported = reports.get(to);
        return reported == null
                ? new CompletableFuture<MetadataResponse>()
                        .completeOnTimeout(
                                new UnavailableResponse("silent"), withinMs, TimeUnit.MILLISECONDS)
                : CompletableFuture.completedFuture(new OwnersResponse(reported));
    }

    private static OwnedPartition claim(QueryEndpoint by, int partition, long applied) {
        return new OwnedPartition(partition, by.host(), by.port(), true, applied);
    }

    private static OwnedPartition staleClaim(QueryEndpoint by, int partition) {
        return new OwnedPartition(partition, by.host(), by.port(), false, 1_000);
    }

    private Optional<QueryEndpoint> owner(int partition, boolean staleOk) {
        return directory.owner(
                TABLE, partition, staleOk, System.nanoTime() + Duration.ofSeconds(5).toNanos());
    }

    @Test
    void claimWithHigherAppliedOffsetWins() {
        reports.put(A, List.of(claim(A, 0, 7), claim(A, 1, 8)));
        reports.put(B, List.of(claim(B, 0, 8), claim(B, 1, 7)));
        assertThat(owner(0, false)).contains(B);
        assertThat(owner(1, false)).contains(A);
    }

    @Test
    void isolatedInstanceServesOnlyStaleReads() {
        reports.put(A, List.of(staleClaim(A, 0), staleClaim(A, 1)));
        reports.put(B, List.of(claim(B, 1, 7)));
        assertThat(owner(0, false)).isEmpty();
        assertThat(owner(0, true)).contains(A);
        assertThat(owner(1, false)).contains(B);
        assertThat(owner(1, true)).contains(B);
        assertThat(directory.isOwner(A, TABLE, 0, false, 100)).isFalse();
        assertThat(directory.isOwner(A, TABLE, 0, true, 100)).isTrue();
    }

    @Test
    void isolatedOwnerLosesOwnership() {
        reports.put(A, List.of(claim(A, 0, 7)));
        reports.put(B, List.of());
        assertThat(owner(0, false)).contains(A);
        reports.put(A, List.of(staleClaim(A, 0)));
        assertThat(owner(1, false)).as("unowned, so all instances are queried").isEmpty();
        assertThat(owner(0, false)).isEmpty();
        reports.put(B, List.of(claim(B, 0, 7)));
        assertThat(owner(0, false)).contains(B);
    }

    /** B's query never completes, yet every lookup returns and none sends a query of its own. */
    @Test
    void concurrentLookupsShareOneQueryAndDoNotBlockEachOther() {
        reports.put(A, List.of(claim(A, 0, 7)));
        OwnerDirectory stalled =
                new OwnerDirectory(
                        List.of(A, B),
                        (to, query, withinMs) -> {
                            var response = respond(to, query, withinMs);
                            return to.equals(B) ? new CompletableFuture<>() : response;
                        });
        long untilNs = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        List<CompletableFuture<Optional<QueryEndpoint>>> unownedLookups = new ArrayList<>();
        for (int partition = 1; partition <= 20; partition++) {
            int one = partition;
            unownedLookups.add(
                    CompletableFuture.supplyAsync(
                            () -> stalled.owner(TABLE, one, false, untilNs),
                            Thread::startVirtualThread));
        }
        assertThat(stalled.owner(TABLE, 0, false, untilNs)).contains(A);
        unownedLookups.forEach(one -> assertThat(one.join()).isEmpty());
        assertThat(queryCount).as("one query per instance").hasValue(2);
    }

    @Test
    void extendsTimeoutUntilSlowInstanceResponds() {
        List<Long> timeoutsMs = new ArrayList<>();
        OwnerDirectory slow =
                new OwnerDirectory(
                        List.of(A),
                        (_, _, withinMs) -> {
                            timeoutsMs.add(withinMs);
                            return CompletableFuture.completedFuture(
                                    timeoutsMs.size() < 4
                                            ? new UnavailableResponse("timed out")
                                            : new OwnersResponse(List.of(claim(A, 0, 7))));
                        });
        long untilNs = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        for (int attempt = 0; attempt < 3; attempt++) {
            assertThat(slow.owner(TABLE, 0, false, untilNs)).isEmpty();
        }
        assertThat(slow.owner(TABLE, 0, false, untilNs)).contains(A);
        assertThat(slow.owner(TABLE, 1, false, untilNs)).isEmpty();
        assertThat(timeoutsMs).containsExactly(500L, 1_000L, 2_000L, 2_000L, 500L);
    }

    @Test
    void discoversInstancesFromIndirectReports() {
        reports.put(A, List.of(new OwnedPartition(0, C.host(), C.port())));
        reports.put(B, List.of());
        assertThat(owner(0, false)).contains(C);
        directory.invalidate(TABLE, 0, C);
        reports.put(A, List.of());
        reports.put(C, List.of(claim(C, 0, 1)));
        assertThat(owner(0, false)).as("now queried directly").contains(C);
    }
}
