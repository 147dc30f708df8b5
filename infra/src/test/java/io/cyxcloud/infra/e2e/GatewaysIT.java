package io.cyxcloud.infra.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.cyxcloud.infra.roles.RoleKind;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Checks that two gateways behave as one store. One shares a process with metadata and the other queries it over the network. Their data path uses QUIC.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GatewaysIT {
    private static final int ROUNDS = 60;
    private static final int RIVALS = 64;
    private static final int CREATED = Integer.getInteger("created", 20);
    private static final int COUNTERS = 8;
    private static final int RAISED_BY_EACH = 10;
    private static final int THREE_CHUNKS = 9_000_001;

    @TempDir private static Path folder;
    private static NodeConnections connections;
    private static TestCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        connections = new NodeConnections();
        cluster = TestCluster.start(folder.resolve("data"), "net.transport=quic");
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
        connections.close();
    }

    @Test
    @Order(1) // Runs first: all connections use QUIC until a node joins through a relay.
    void whatOneGatewayAnsweredTheOtherShows() throws Exception {
        int port = freePort();
        try (AutoCloseable second = secondGateway(cluster, port);
                Objects here = new Objects(cluster, "shared");
                Objects there =
                        new Objects(
                                URI.create("http://127.0.0.1:" + port),
                                cluster.credentials(),
                                "shared",
                                1)) {
            assertThat(second).isNotNull();
            here.createBucket();
            for (int round = 0; round < ROUNDS; round++) {
                Objects writer = round % 2 == 0 ? here : there;
                Objects reader = round % 2 == 0 ? there : here;
                String key = "round/" + round;
                int size = round % 5 == 0 ? 200_000 : 1_000;
                writer.put(key, size);
                assertThat(reader.get(key)).isEqualTo(Objects.content(key, size));
                assertThat(reader.keys()).hasSize(round + 1).contains(key);
            }
            there.put("large", THREE_CHUNKS);
            assertThat(here.get("large")).isEqualTo(Objects.content("large", THREE_CHUNKS));
            oneOfManyCreators(here, there);
            noIncrementIsLost(here, there);
            assertThat(connections.made())
                    .hasSizeGreaterThanOrEqualTo(11)
                    .allSatisfy(message -> assertThat(message).contains("over QUIC"));
        }
    }

    /**
 * Skipped without root or the network tools. {@code RelayTest} needs neither.
 */
    @Test
    @Order(2)
    void aNodeThatNobodyCanConnectToJoinsByARelay() throws Exception {
        assumeThat(System.getProperty("user.name"))
                .as("creating a network namespace requires root")
                .isEqualTo("root");
        assumeThat(Enclave.hasItsTools()).as("needs the packages iproute2 and iptables").isTrue();
        try (Enclave enclave = Enclave.make();
                UnreachableNode node =
                        new UnreachableNode(cluster, folder.resolve("data"), enclave);
                Objects objects = new Objects(cluster, "home")) {
            objects.createBucket();
            node.storeAndServe(objects);
        }
    }

    /**
 * Sends concurrent If-None-Match writes through both gateways. Exactly one must succeed.
 */
    private static void oneOfManyCreators(Objects here, Objects there) {
        for (int round = 0; round < CREATED; round++) {
            String key = "created/" + round;
            List<CompletableFuture<Boolean>> rivals =
                    IntStream.range(0, RIVALS)
                            .mapToObj(i -> (i % 2 == 0 ? here : there).createOnly(key, 100 + i))
                            .map(put -> put.handle((_, failure) -> won(failure)))
                            .toList();
            assertThat(rivals).map(CompletableFuture::join).containsOnlyOnce(true);
        }
    }

    /**
 * Sends concurrent If-Match writes through both gateways.
 */
    private static void noIncrementIsLost(Objects here, Objects there) throws Exception {
        Counter counter = new Counter(here, "counter", "STANDARD");
        try (ExecutorService clients = Executors.newFixedThreadPool(COUNTERS)) {
            List<Future<?>> running =
                    IntStream.range(0, COUNTERS)
                            .<Future<?>>mapToObj(i ->
                                    clients.submit(() -> {
                                        Objects objects = i % 2 == 0 ? here : there;
                                        for (int raised = 0; raised < RAISED_BY_EACH; raised++) {
                                            counter.raise(objects, objects);
                                        }
                                    }))
                            .toList();
            for (Future<?> one : running) {
                one.get();
            }
        }
        assertThat(counter.uncertain()).isZero();
        counter.check(there);
    }

    private static boolean won(@Nullable Throwable failure) {
        if (failure == null) {
            return true;
        }
        Throwable cause = failure instanceof CompletionException e ? e.getCause() : failure;
        assertThat(cause)
                .isInstanceOfSatisfying(
                        S3Exception.class, e -> assertThat(e.statusCode()).isEqualTo(412));
        return false;
    }

    private static AutoCloseable secondGateway(TestCluster cluster, int port) throws Exception {
        return RoleKind.GATEWAY.start(
                cluster.roles()
                        .configuration("gateway")
                        .flags(List.of("gateway.port=" + port, "ingest.bytesInFlightMax=64MiB"))
                        .load(),
                why -> {});
    }

    private static int freePort() throws Exception {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }
}
