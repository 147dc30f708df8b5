package io.cyxcloud.placement.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.tls.TlsSnapshot;
import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBucket;
import io.cyxcloud.placement.api.query.MetadataQuery.FindOwners;
import io.cyxcloud.placement.api.query.MetadataQuery.ListObjects;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.BucketResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.InvalidQueryResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.NotOwnerResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ObjectPageResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.OwnersResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnavailableResponse;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.api.query.OwnedPartition;
import io.cyxcloud.placement.client.routing.HttpRoute;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.query.QueryServer;
import io.cyxcloud.testkit.TestAuthority;
import java.math.BigInteger;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the route and the server over real sockets with a fake backend. */
class QueryOverTlsTest {
    private static final Duration WITHIN = Duration.ofSeconds(5);
    @TempDir private static Path dir;
    private static TestAuthority authority;

    private final List<AutoCloseable> open = new ArrayList<>();
    private final AtomicInteger queryCount = new AtomicInteger();
    private final AtomicInteger staleOkQueryCount = new AtomicInteger();
    private final Map<MetadataQuery, Optional<TraceContext>> traces = new ConcurrentHashMap<>();
    private QueryEndpoint address;

    @BeforeAll
    static void certificates() {
        authority = new TestAuthority(dir);
    }

    @BeforeEach
    void start() throws Exception {
        address = serve("metadata");
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable one : open.reversed()) {
            one.close();
        }
    }

    private QueryEndpoint serve(String role) throws Exception {
        QueryEndpoint free = free();
        open.add(new QueryServer(free, authority.issue(role, "p1"), new Backend(free), 2));
        return free;
    }

    private static QueryEndpoint free() throws Exception {
        try (ServerSocket socket = new ServerSocket(0)) {
            return new QueryEndpoint("127.0.0.1", socket.getLocalPort());
        }
    }

    private HttpRoute connect(String role, QueryEndpoint... to) {
        HttpRoute route = new HttpRoute(List.of(to), authority.issue(role, "g1"));
        open.add(route);
        return route;
    }

    /** Retries like a real client, because a JVM's first handshake can be slow. */
    private static HttpRoute warm(HttpRoute route) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() ->
                        assertThat(route.query(new FindBucket("b"), WITHIN))
                                .isEqualTo(new BucketResponse(null)));
        return route;
    }

    /** Retries like a real client if the machine is too busy to respond in time. */
    private static MetadataResponse query(HttpRoute route, MetadataQuery query) {
        return await().atMost(Duration.ofSeconds(30))
                .until(
                        () -> route.query(query, WITHIN),
                        response ->
                                !(response instanceof UnavailableResponse late
                                        && late.detail().contains("does not respond")));
    }

    @Test
    void closingOneRouteLeavesTheOthersOpen() {
        HttpRoute closed = warm(connect("gateway", address));
        HttpRoute other = warm(connect("repair", address));

        closed.close();

        assertThat(closed.query(new FindBucket("b"), WITHIN))
                .isInstanceOf(UnavailableResponse.class);
        assertThat(query(other, new FindBucket("b"))).isEqualTo(new BucketResponse(null));
    }

    private final class Backend implements MetadataRoute {
        private final QueryEndpoint self;

        Backend(QueryEndpoint self) {
            this.self = self;
        }

        @Override
        public MetadataResponse query(MetadataQuery query, Duration within) {
            queryCount.incrementAndGet();
            traces.put(query, Optional.ofNullable(TraceContext.current()));
            return switch (query) {
                case FindOwners _ ->
                        new OwnersResponse(
                                List.of(
                                        new OwnedPartition(0, self.host(), self.port()),
                                        new OwnedPartition(1, self.host(), self.port())));
                case FindBucket(String name) when name.equals("late") -> late(within);
                case FindBucket _ -> new BucketResponse(null);
                case ListObjects list when list.partition() == 1 -> new NotOwnerResponse(1);
                case ListObjects _ -> new ObjectPageResponse(largePage(), Given.deletion(1), 1);
                default -> new InvalidQueryResponse("unknown");
            };
        }

        @Override
        public MetadataResponse queryStaleOk(MetadataQuery query, Duration within) {
            staleOkQueryCount.incrementAndGet();
            return query(query, within);
        }

        private MetadataResponse late(Duration within) {
            assertThat(within).isLessThanOrEqualTo(WITHIN);
            return new UnavailableResponse("after " + within.toMillis());
        }

        @Override
        public void close() {}
    }

    private static ObjectPage largePage() {
        List<ListedObject> entries =
                IntStream.range(0, 1_000)
                        .mapToObj(i -> new ListedObject("k".repeat(1_000) + i, i, "e", 1, "S"))
                        .toList();
        return new ObjectPage(entries, List.of(), true, "x");
    }

    private static ListObjects list(int partition) {
        return new ListObjects(partition, new ListQuery(Given.BUCKET, "", "", "", 1_000));
    }

    @Test
    void routesQueryToOwner() {
        HttpRoute route = warm(connect("gateway", address));
        assertThat(query(route, list(0)))
                .isEqualTo(new ObjectPageResponse(largePage(), Given.deletion(1), 1));
    }

    @Test
    void concurrentQueriesShareConnections() throws Exception {
        HttpRoute route = warm(connect("gateway", address));
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<MetadataResponse>> responses = new ArrayList<>();
            for (int i = 0; i < 500; i++) {
                // A missed owner check evicts the owner, and a real client retries until it is
                // found again.
                responses.add(
                        threads.submit(() ->
                                await().atMost(Duration.ofSeconds(30))
                                        .until(
                                                () -> query(route, new FindBucket("b")),
                                                response ->
                                                        !(response instanceof NotOwnerResponse))));
            }
            for (Future<MetadataResponse> response : responses) {
                assertThat(response.get()).isEqualTo(new BucketResponse(null));
            }
        }
    }

    @Test
    void propagatesTraceContext() {
        HttpRoute route = warm(connect("gateway", address));
        TraceContext trace = new TraceContext("a1".repeat(16), "b2".repeat(8));
        for (MetadataQuery query : List.of(new FindBucket("b"), list(0))) {
            var _ = TraceContext.within(trace, () -> route.query(query, WITHIN));
            assertThat(traces.get(query)).contains(trace);
            var _ = route.query(query, WITHIN);
            assertThat(traces.get(query)).isEmpty();
        }
    }

    @Test
    void notOwnerResponseTriggersRediscovery() {
        HttpRoute route = warm(connect("gateway", address));
        assertThat(route.query(list(1), WITHIN)).isEqualTo(new NotOwnerResponse(1));
        int before = queryCount.get();
        assertThat(route.query(list(0), WITHIN)).isInstanceOf(ObjectPageResponse.class);
        assertThat(queryCount.get() - before)
                .as("the other partition's owner is still cached")
                .isEqualTo(1);
        assertThat(route.query(list(1), WITHIN)).isEqualTo(new NotOwnerResponse(1));
        assertThat(queryCount.get() - before).as("owner discovery, then the query").isEqualTo(3);
        assertThat(route.query(list(7), WITHIN)).as("unowned").isEqualTo(new NotOwnerResponse(7));
    }

    @Test
    void skipsDeadInstance() throws Exception {
        warm(connect("gateway", free(), address));
    }

    @Test
    void propagatesDeadline() {
        HttpRoute route = warm(connect("gateway", address));
        assertThat(route.query(new FindBucket("late"), WITHIN))
                .isInstanceOf(UnavailableResponse.class);
    }

    @Test
    void propagatesStaleOkFlag() {
        HttpRoute route = warm(connect("gateway", address));
        assertThat(query(route, list(0))).isInstanceOf(ObjectPageResponse.class);
        assertThat(staleOkQueryCount).hasValue(0);
        assertThat(route.queryStaleOk(new FindBucket("b"), WITHIN))
                .isEqualTo(new BucketResponse(null));
        assertThat(staleOkQueryCount).hasValue(1);
        assertThat(route.queryStaleOk(list(0), WITHIN)).isInstanceOf(ObjectPageResponse.class);
        assertThat(staleOkQueryCount).hasValue(2);
    }

    @Test
    void rolesAreCheckedOnBothSides() throws Exception {
        assertThat(connect("stranger", address).query(new FindBucket("b"), WITHIN))
                .isEqualTo(new NotOwnerResponse(0));
        assertThat(connect("gateway", serve("disk")).query(new FindBucket("b"), WITHIN))
                .isEqualTo(new NotOwnerResponse(0));
        assertThat(queryCount).as("queries that reached the backend").hasValue(0);
    }

    private void awaitResponse(HttpRoute route, MetadataResponse response) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() ->
                        assertThat(route.query(new FindBucket("b"), WITHIN)).isEqualTo(response));
    }

    @Test
    void rejectsRevokedPeerOnExistingConnection(@TempDir Path own) throws Exception {
        TestAuthority authority = new TestAuthority(own);
        TlsFiles serverTls = authority.issue("metadata", "p1");
        TlsFiles revokedTls = authority.issue("gateway", "g1");
        QueryEndpoint at = free();
        open.add(new QueryServer(at, serverTls, new Backend(at), 2));
        HttpRoute good = new HttpRoute(List.of(at), authority.issue("gateway", "g2"));
        HttpRoute revoked = new HttpRoute(List.of(at), revokedTls);
        open.addAll(List.of(good, revoked));
        warm(good);
        warm(revoked);

        authority.revoke(revokedTls);

        awaitResponse(revoked, new NotOwnerResponse(0));
        int before = queryCount.get();
        assertThat(revoked.query(new FindBucket("b"), WITHIN)).isEqualTo(new NotOwnerResponse(0));
        assertThat(queryCount).hasValue(before);
        warm(good);

        // Clients also reject a revoked server.
        authority.revoke(serverTls);
        awaitResponse(good, new NotOwnerResponse(0));
    }

    @Test
    void followsARotationOfTheAuthority(@TempDir Path directory) throws Exception {
        TestAuthority old = new TestAuthority(directory);
        TestAuthority next = new TestAuthority(Files.createDirectory(directory.resolve("next")));
        next.trust(old, next);
        TlsFiles serverTls = old.issue("metadata", "p1");
        TlsFiles clientTls = old.issue("gateway", "g1");
        TlsFiles thiefTls = next.issue("gateway", "thief");
        old.renew(thiefTls, "gateway", "thief");
        QueryEndpoint at = free();
        open.add(new QueryServer(at, serverTls, new Backend(at), 2));
        HttpRoute client = new HttpRoute(List.of(at), clientTls);
        HttpRoute thief = new HttpRoute(List.of(at), thiefTls);
        open.addAll(List.of(client, thief));
        warm(client);
        warm(thief);

        next.renew(serverTls, "metadata", "p1");
        next.renew(clientTls, "gateway", "g1");
        old.trust(next);

        awaitResponse(thief, new NotOwnerResponse(0));
        warm(client);
        assertThat(thief.query(new FindBucket("b"), WITHIN)).isEqualTo(new NotOwnerResponse(0));
    }

    @Test
    void renewedCertificatesServeNewConnections(@TempDir Path own) throws Exception {
        TestAuthority authority = new TestAuthority(own);
        TlsFiles serverTls = authority.issue("metadata", "p1");
        TlsFiles clientTls = authority.issue("gateway", "g1");
        QueryEndpoint at = free();
        open.add(new QueryServer(at, serverTls, new Backend(at), 2));
        HttpRoute early = new HttpRoute(List.of(at), clientTls);
        open.add(early);
        warm(early);
        BigInteger first = serverSerial(at, clientTls);

        authority.renew(serverTls, "metadata", "p1");
        authority.renew(clientTls, "gateway", "g1");

        await().atMost(Duration.ofSeconds(30))
                .until(() -> serverSerial(at, clientTls).equals(TestAuthority.serial(serverTls)));
        assertThat(serverSerial(at, clientTls)).isNotEqualTo(first);
        warm(early);
        Files.writeString(serverTls.key(), "half a key");
        warm(early);
        assertThat(serverSerial(at, clientTls)).isNotEqualTo(first);
    }

    /**
     * Returns the serial number of the certificate that the server presents to a new connection.
     */
    private static BigInteger serverSerial(QueryEndpoint at, TlsFiles tls) throws Exception {
        TlsSnapshot files = TlsSnapshot.read(tls);
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("authority", files.authorities().getFirst());
        String pem = Files.readString(tls.key()).replaceAll("-----[A-Z ]+-----|\\s", "");
        var key =
                KeyFactory.getInstance("EC")
                        .generatePrivate(new PKCS8EncodedKeySpec(Base64.getDecoder().decode(pem)));
        store.setKeyEntry("own", key, new char[0], new Certificate[] {files.certificate()});
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        var keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        try (SSLSocket socket =
                (SSLSocket) context.getSocketFactory().createSocket(at.host(), at.port())) {
            socket.startHandshake();
            return ((X509Certificate) socket.getSession().getPeerCertificates()[0])
                    .getSerialNumber();
        }
    }
}
