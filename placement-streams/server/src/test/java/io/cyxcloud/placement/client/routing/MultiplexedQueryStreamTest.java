package io.cyxcloud.placement.client.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.type;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBucket;
import io.cyxcloud.placement.api.query.MetadataQuery.FindOwners;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.BucketResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.InvalidQueryResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.OwnersResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnavailableResponse;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.query.QueryServer;
import io.cyxcloud.testkit.TestAuthority;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests multiplexed queries between a client and a server over a real socket. */
class MultiplexedQueryStreamTest {
    private static final long WITHIN_MS = 20_000;
    private static final Duration SILENCE_MAX = Duration.ofMillis(700);
    @TempDir private static Path dir;

    private final CountDownLatch held = new CountDownLatch(1);
    private final TestAuthority authority = new TestAuthority(dir);
    private QueryEndpoint address;
    private QueryServer server;
    private InstanceClient client;

    @BeforeEach
    void start() throws Exception {
        try (ServerSocket socket = new ServerSocket(0)) {
            address = new QueryEndpoint("127.0.0.1", socket.getLocalPort());
        }
        server = serve();
        client = new InstanceClient(authority.issue("gateway", "g1"), SILENCE_MAX);
        await().atMost(Duration.ofSeconds(30)).until(this::responds);
    }

    @AfterEach
    void stop() {
        held.countDown();
        client.close();
        server.close();
    }

    private QueryServer serve() {
        return new QueryServer(address, authority.issue("metadata", "p1"), new Backend(), 2);
    }

    /**
     * Bucket "held" blocks until its deadline, "mute" blocks and ignores the deadline, and
     * "refused" is rejected.
     */
    private final class Backend implements MetadataRoute {
        @Override
        public MetadataResponse query(MetadataQuery query, Duration within) {
            return switch (query) {
                case FindBucket(String name) when name.equals("held") -> {
                    try {
                        yield held.await(within.toMillis(), TimeUnit.MILLISECONDS)
                                ? new BucketResponse(null)
                                : new UnavailableResponse("held for " + within.toMillis());
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                }
                case FindBucket(String name) when name.equals("mute") -> {
                    try {
                        held.await();
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                    yield new BucketResponse(null);
                }
                case FindOwners _ -> new OwnersResponse(List.of());
                case FindBucket(String name) when name.equals("refused") ->
                        throw new IllegalArgumentException("no such thing");
                default -> new BucketResponse(null);
            };
        }

        @Override
        public void close() {}
    }

    private CompletableFuture<MetadataResponse> findBucket(String bucket, long withinMs) {
        return client.sendQuery(address, new FindBucket(bucket), false, withinMs);
    }

    private boolean responds() {
        return findBucket("b", WITHIN_MS).join() instanceof BucketResponse;
    }

    @Test
    void slowQueryDoesNotBlockOthers() {
        CompletableFuture<MetadataResponse> waiting = findBucket("held", WITHIN_MS);
        List<CompletableFuture<MetadataResponse>> others =
                IntStream.range(0, 500).mapToObj(i -> findBucket("b" + i, WITHIN_MS)).toList();

        others.forEach(other -> assertThat(other.join()).isEqualTo(new BucketResponse(null)));
        assertThat(waiting).isNotDone();

        held.countDown();
        assertThat(waiting.join()).isEqualTo(new BucketResponse(null));
    }

    @Test
    void eachQueryHasItsOwnDeadline() {
        CompletableFuture<MetadataResponse> soon = findBucket("held", 300);
        CompletableFuture<MetadataResponse> late = findBucket("held", WITHIN_MS);

        assertThat(soon.join()).isInstanceOf(UnavailableResponse.class);
        assertThat(late).isNotDone();
    }

    @Test
    void rejectedQueryDoesNotAffectOthers() {
        assertThat(findBucket("refused", WITHIN_MS).join())
                .isEqualTo(new InvalidQueryResponse("no such thing"));
        assertThat(responds()).isTrue();
    }

    @Test
    void overloadedInstanceStillServesOwnerQueries() {
        List<CompletableFuture<MetadataResponse>> waiting =
                IntStream.range(0, 4_096).mapToObj(_ -> findBucket("held", WITHIN_MS)).toList();
        assertThat(findBucket("b", WITHIN_MS).join()).isInstanceOf(UnavailableResponse.class);

        assertThat(
                        client.sendQuery(
                                        address,
                                        new FindOwners(MetadataTable.OBJECTS),
                                        false,
                                        WITHIN_MS)
                                .join())
                .isEqualTo(new OwnersResponse(List.of()));

        held.countDown();
        waiting.forEach(one -> assertThat(one.join()).isEqualTo(new BucketResponse(null)));
    }

    /** Simulates a vanished host: the connection stays open, but no data arrives. */
    @Test
    void disconnectsSilentInstanceButNotBusyOne() {
        CompletableFuture<MetadataResponse> waiting = findBucket("held", WITHIN_MS);
        long busyUntilNs = System.nanoTime() + 2 * SILENCE_MAX.toNanos();
        while (System.nanoTime() < busyUntilNs) {
            assertThat(responds()).isTrue();
            assertThat(findBucket("mute", 100).join()).isInstanceOf(UnavailableResponse.class);
        }
        assertThat(waiting).isNotDone();

        await().atMost(Duration.ofSeconds(10))
                .until(() -> {
                    var _ = findBucket("mute", 100).join();
                    return waiting.isDone();
                });
        assertThat(waiting.join())
                .asInstanceOf(type(UnavailableResponse.class))
                .extracting(UnavailableResponse::detail)
                .asString()
                .contains("silent");
        assertThat(responds()).as("over a new connection").isTrue();
    }

    @Test
    void serverShutdownFailsPendingQueriesAndNextQueryReconnects() {
        CompletableFuture<MetadataResponse> waiting = findBucket("held", WITHIN_MS);
        assertThat(responds()).isTrue();

        server.close();

        assertThat(waiting)
                .succeedsWithin(Duration.ofSeconds(10))
                .isInstanceOf(UnavailableResponse.class);
        server = serve();
        await().atMost(Duration.ofSeconds(30)).until(this::responds);
    }
}
