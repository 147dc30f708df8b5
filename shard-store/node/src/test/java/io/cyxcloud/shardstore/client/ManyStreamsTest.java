package io.cyxcloud.shardstore.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.NetThreads;
import io.cyxcloud.shardstore.server.InMemoryShardHandler;
import io.cyxcloud.shardstore.server.ServerLimits;
import io.cyxcloud.shardstore.server.ServerStats;
import io.cyxcloud.shardstore.server.ShardServer;
import io.cyxcloud.testkit.TestAuthority;
import io.netty.buffer.Unpooled;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a QUIC connection, with one stream per request, serves far more requests than its
 * concurrent stream limit.
 */
final class ManyStreamsTest {
    private static final DiskId DISK = new DiskId("n1");
    private static final ShardId SHARD =
            new ShardId(new ChunkId(new StreamId(new UUID(1, 1)), 1), 3);
    private static final int REQUESTS = Integer.getInteger("requests", 10_000);
    private static final int IN_FLIGHT = 64;

    @TempDir Path directory;

    @Test
    void thousandsOfRequestsOnOneConnection() throws Exception {
        ServerStats stats = run(REQUESTS, TransportConfig.of(Transport.QUIC));
        assertThat(stats.connectionsOverQuic()).isEqualTo(1);
        assertThat(stats.connectionsOverTcp()).isZero();
    }

    @Test
    void replacesConnectionAtRequestLimit() throws Exception {
        TransportConfig defaults = TransportConfig.of(Transport.QUIC);
        TransportConfig limited =
                new TransportConfig(
                        defaults.mode(),
                        defaults.locality(),
                        defaults.datagramBytes(),
                        defaults.quicHandshakeTimeoutMs(),
                        defaults.quicRetryMs(),
                        500);
        ServerStats stats = run(1_900, limited);
        assertThat(stats.connectionsOverQuic()).isEqualTo(4);
        assertThat(stats.connectionsOverTcp()).isZero();
    }

    /**
     * Sends the given number of stat requests with bounded concurrency and asserts that all
     * succeed.
     */
    private ServerStats run(int requests, TransportConfig transport) throws Exception {
        TestAuthority authority = new TestAuthority(directory);
        DiskEndpoint endpoint;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            endpoint = new DiskEndpoint("127.0.0.1", socket.getLocalPort());
        }
        try (NetThreads threads = new NetThreads(2, "many");
                ExecutorService executor = Executors.newFixedThreadPool(2);
                ShardServer server =
                        new ShardServer(
                                DISK,
                                endpoint,
                                new InMemoryShardHandler(executor),
                                ServerLimits.standard(),
                                authority.issue("disk", "n1"),
                                threads);
                ShardClient client =
                        new ShardClient(
                                ShardClientConfig.standard(),
                                authority.issue("gateway", "g1"),
                                threads,
                                transport)) {
            server.start();
            byte[] content = new byte[1000];
            client.put(DISK, endpoint, SHARD, Unpooled.wrappedBuffer(content), Blake3.hash(content))
                    .get(10, TimeUnit.SECONDS);
            Semaphore permits = new Semaphore(IN_FLIGHT);
            AtomicInteger completed = new AtomicInteger();
            AtomicReference<@Nullable Throwable> failed = new AtomicReference<>();
            for (int i = 0; i < requests && failed.get() == null; i++) {
                assertThat(permits.tryAcquire(20, TimeUnit.SECONDS))
                        .as("stalled after %s requests", completed)
                        .isTrue();
                var _ =
                        client.stat(DISK, endpoint, SHARD)
                                .whenComplete((stat, failure) -> {
                                    if (failure == null) {
                                        completed.incrementAndGet();
                                    } else {
                                        failed.compareAndSet(null, failure);
                                    }
                                    permits.release();
                                });
            }
            assertThat(permits.tryAcquire(IN_FLIGHT, 20, TimeUnit.SECONDS)).isTrue();
            assertThat(failed.get()).isNull();
            assertThat(completed).hasValue(requests);
            return server.stats();
        }
    }
}
