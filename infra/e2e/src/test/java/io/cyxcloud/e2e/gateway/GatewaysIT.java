package io.cyxcloud.e2e.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.e2e.support.ConditionalCounter;
import io.cyxcloud.server.roles.RoleKind;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestPorts;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Checks that two gateways behave as one store. One shares a process with metadata and the other
 * queries it over the network. Their data path uses QUIC.
 */
@Tag("faults")
class GatewaysIT {
    private static final int DISK_COUNT = 2;
    private static final int ROUNDS = 60;
    private static final int CONTENDERS = 64;
    private static final int CREATED = Integer.getInteger("created", 20);
    private static final int COUNTERS = 8;
    private static final int INCREMENTS_PER_CLIENT = 10;
    private static final int SEVERAL_STRIPES = 9_000_001;

    @TempDir private static Path directory;
    private static DiskConnections connections;
    private static MachineCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        connections = new DiskConnections();
        cluster = MachineCluster.start(directory.resolve("data"), DISK_COUNT, "net.transport=quic");
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
        connections.close();
    }

    @Test
    void writesAreVisibleThroughOtherGateway() throws Exception {
        int port = TestPorts.next();
        try (AutoCloseable second = secondGateway(cluster, port);
                TestBucketClient local = new TestBucketClient(cluster, "shared");
                TestBucketClient remote =
                        new TestBucketClient(
                                URI.create("http://127.0.0.1:" + port),
                                cluster.credentials(),
                                "shared",
                                1)) {
            assertThat(second).isNotNull();
            local.createBucket();
            for (int round = 0; round < ROUNDS; round++) {
                TestBucketClient writer = round % 2 == 0 ? local : remote;
                TestBucketClient reader = round % 2 == 0 ? remote : local;
                String key = "round/" + round;
                int size = round % 5 == 0 ? 200_000 : 1_000;
                writer.put(key, size);
                assertThat(reader.get(key)).isEqualTo(TestBucketClient.content(key, size));
                assertThat(reader.keys()).hasSize(round + 1).contains(key);
            }
            remote.put("large", SEVERAL_STRIPES);
            assertThat(local.get("large"))
                    .isEqualTo(TestBucketClient.content("large", SEVERAL_STRIPES));
            assertExactlyOneCreatorWins(local, remote);
            assertNoIncrementIsLost(local, remote);
            assertThat(connections.messages())
                    .hasSizeGreaterThanOrEqualTo(DISK_COUNT)
                    .allSatisfy(message -> assertThat(message).contains("over QUIC"));
        }
    }

    /** Sends concurrent If-None-Match writes through both gateways. Exactly one must succeed. */
    private static void assertExactlyOneCreatorWins(
            TestBucketClient local, TestBucketClient remote) {
        for (int round = 0; round < CREATED; round++) {
            String key = "created/" + round;
            List<CompletableFuture<Boolean>> contenders =
                    IntStream.range(0, CONTENDERS)
                            .mapToObj(i -> (i % 2 == 0 ? local : remote).createOnly(key, 100 + i))
                            .map(put -> put.handle((_, failure) -> won(failure)))
                            .toList();
            assertThat(contenders).map(CompletableFuture::join).containsOnlyOnce(true);
        }
    }

    /** Sends concurrent If-Match writes through both gateways. */
    private static void assertNoIncrementIsLost(TestBucketClient local, TestBucketClient remote)
            throws Exception {
        ConditionalCounter counter = new ConditionalCounter(local, "counter", "STANDARD");
        try (ExecutorService clients = Executors.newFixedThreadPool(COUNTERS)) {
            List<Future<?>> running =
                    IntStream.range(0, COUNTERS)
                            .<Future<?>>mapToObj(i ->
                                    clients.submit(() -> {
                                        TestBucketClient objects = i % 2 == 0 ? local : remote;
                                        for (int raised = 0;
                                                raised < INCREMENTS_PER_CLIENT;
                                                raised++) {
                                            counter.increment(objects, objects);
                                        }
                                    }))
                            .toList();
            for (Future<?> one : running) {
                one.get();
            }
        }
        assertThat(counter.uncertain()).isZero();
        counter.check(remote);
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

    private static AutoCloseable secondGateway(MachineCluster cluster, int port) throws Exception {
        return RoleKind.GATEWAY.start(
                cluster.configuration(PeerRole.GATEWAY)
                        .flags(List.of("gateway.port=" + port, "ingest.bytesInFlightMax=64MiB"))
                        .load(),
                why -> {});
    }
}
