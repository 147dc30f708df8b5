package io.cyxcloud.shardstore.relay;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.client.ShardClientConfig;
import io.cyxcloud.shardstore.client.Transport;
import io.cyxcloud.shardstore.client.TransportConfig;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.Frame;
import io.cyxcloud.shardstore.protocol.FrameDecoder;
import io.cyxcloud.shardstore.protocol.FrameEncoder;
import io.cyxcloud.shardstore.protocol.NetThreads;
import io.cyxcloud.shardstore.protocol.PeerCredentials;
import io.cyxcloud.shardstore.protocol.ServerName;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.server.InMemoryShardHandler;
import io.cyxcloud.shardstore.server.ServerLimits;
import io.cyxcloud.shardstore.server.ShardServer;
import io.cyxcloud.testkit.Seeds;
import io.cyxcloud.testkit.TestAuthority;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests relayed nodes over real sockets, with clients that are unaware of the relay. */
class RelayTest {
    private static final DiskId DISK = new DiskId("n1");
    private static final int MEBIBYTE = 1 << 20;
    private static final int KEEPALIVE_TIMEOUT_MS = 3_000;
    private static final ServerLimits SERVER =
            new ServerLimits(64, 64, 64, 256 << 20, 256 << 20, 5_000, 2_000, 60_000, 50);
    private static final RelayLimits LIMITS =
            new RelayLimits(64, 32, 40, 3_000, 60_000, 2_000, KEEPALIVE_TIMEOUT_MS);

    @TempDir private Path directory;
    private final List<AutoCloseable> open = new ArrayList<>();
    private final InMemoryShardHandler shards = new InMemoryShardHandler(ForkJoinPool.commonPool());
    private final NetThreads threads = new NetThreads(2, "test-net");
    private TestAuthority authority;
    private TlsFiles gatewayTls;
    private ShardClient client;

    @BeforeEach
    void cluster() throws IOException {
        open.add(threads);
        authority = new TestAuthority(directory);
        gatewayTls = authority.issue("gateway", "g1");
        client = client(gatewayTls);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open.reversed()) {
            each.close();
        }
    }

    @Test
    void shardsPassBothWaysUnchanged() throws Exception {
        DiskEndpoint endpoint = freeEndpoint();
        Relay relay = relay(endpoint, threads);
        RelayedEndpoint node = disk(DISK, authority.issue("disk", "n1"), endpoint);
        await().until(() -> node.current().isPresent());

        long seed = Seeds.next();
        Random random = new Random(seed);
        List<byte[]> written = new ArrayList<>();
        List<CompletableFuture<Void>> puts = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            byte[] bytes = new byte[1 + random.nextInt(3 * MEBIBYTE)];
            random.nextBytes(bytes);
            written.add(bytes);
            puts.add(put(endpoint, i, bytes));
        }
        for (int i = 0; i < written.size(); i++) {
            puts.get(i).get(20, TimeUnit.SECONDS);
            assertThat(get(endpoint, i, written.get(i).length))
                    .as("seed %d, shard %d", seed, i)
                    .isEqualTo(written.get(i));
        }
        long bytes = written.stream().mapToLong(each -> each.length).sum();
        assertThat(relay.stats().connectionCount())
                .as("all requests share one connection")
                .isEqualTo(1);
        assertThat(relay.stats().bytesToDisks()).isGreaterThan(bytes);
        assertThat(relay.stats().bytesFromDisks()).isGreaterThan(bytes);

        // A request for an unregistered node fails immediately.
        assertThatThrownBy(() -> client.ping(new DiskId("n2"), endpoint).get(5, TimeUnit.SECONDS))
                .cause()
                .isInstanceOf(ShardException.class);
        assertThat(relay.stats().rejected(RelayRejection.UNKNOWN)).isEqualTo(1);
    }

    @Test
    void slowReaderStallsOnlyItself() throws Exception {
        DiskEndpoint endpoint = freeEndpoint();
        Relay relay = relay(endpoint, threads);
        RelayedEndpoint node = disk(DISK, authority.issue("disk", "n1"), endpoint);
        await().until(() -> node.current().isPresent());
        shards.shards.put(shard(0), new byte[8 * MEBIBYTE]);

        PeerCredentials credentials = PeerCredentials.client(gatewayTls);
        Channel slow =
                new Bootstrap()
                        .group(threads.group())
                        .channel(threads.channelType())
                        .handler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel opened) {
                                        opened.pipeline()
                                                .addLast(
                                                        credentials.newHandler(
                                                                opened.alloc(),
                                                                ServerName.of(DISK)))
                                                .addLast(new FrameDecoder())
                                                .addLast(new FrameEncoder());
                                    }
                                })
                        .connect(endpoint.host(), endpoint.port())
                        .sync()
                        .channel();
        slow.writeAndFlush(Frame.Hello.of(8, 64 << 20)).sync();
        await().until(() -> relay.stats().bytesFromDisks() > 0);
        slow.config().setAutoRead(false);
        int count = 8;
        for (int i = 1; i <= count; i++) {
            slow.writeAndFlush(new Frame.Get(i, shard(0), 0, 8 * MEBIBYTE)).sync();
        }

        assertThat(get(endpoint, 0, MEBIBYTE)).as("meanwhile").hasSize(MEBIBYTE);
        await().until(() -> relay.stats().connectionCount() == 1);
        assertThat(relay.stats().bytesFromDisks())
                .as("only the kernel buffers fill, not the full requested size")
                .isLessThan(count * 8L * MEBIBYTE / 2);
        slow.close().sync();
    }

    @Test
    void failsOverWhenRelayDies() throws Exception {
        DiskEndpoint first = freeEndpoint();
        DiskEndpoint second = freeEndpoint();
        Relay dying = relay(first, threads);
        var _ = relay(second, threads);
        RelayedEndpoint node = disk(DISK, authority.issue("disk", "n1"), first, second);
        await().until(() -> node.current().equals(Optional.of(first)));
        shards.gate = new CompletableFuture<>();
        CompletableFuture<Void> inFlight = put(first, 1, new byte[MEBIBYTE]);
        await().until(() -> dying.stats().bytesToDisks() > MEBIBYTE);

        dying.close();

        assertThatThrownBy(() -> inFlight.get(5, TimeUnit.SECONDS))
                .cause()
                .isInstanceOf(ShardException.class);
        shards.gate.complete(null);
        await().until(() -> node.current().equals(Optional.of(second)));
        put(second, 2, new byte[MEBIBYTE]).get(10, TimeUnit.SECONDS);
        assertThat(get(second, 2, MEBIBYTE)).hasSize(MEBIBYTE);
    }

    @Test
    void failsOverWhenRelayHangs() throws Exception {
        DiskEndpoint first = freeEndpoint();
        DiskEndpoint second = freeEndpoint();
        NetThreads hanging = new NetThreads(1, "test-hanging");
        open.add(hanging);
        var _ = relay(first, hanging);
        var _ = relay(second, threads);
        RelayedEndpoint node = disk(DISK, authority.issue("disk", "n1"), first, second);
        await().until(() -> node.current().equals(Optional.of(first)));
        CountDownLatch hangs = new CountDownLatch(1);
        hanging.group()
                .execute(() -> {
                    try {
                        hangs.await();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                });
        try {
            await().until(() -> node.current().equals(Optional.of(second)));
            client.ping(DISK, second).get(10, TimeUnit.SECONDS);
        } finally {
            hangs.countDown();
        }
    }

    @Test
    void registersOnlyNodesUnderTheirOwnNames() throws Exception {
        DiskEndpoint endpoint = freeEndpoint();
        Relay relay = relay(endpoint, threads);
        RelayedEndpoint gateway = disk(DISK, gatewayTls, authority.issue("disk", "n1"), endpoint);
        await().until(() -> relay.stats().rejected(RelayRejection.UNTRUSTED) > 0);
        TestAuthority other = new TestAuthority(Files.createDirectory(directory.resolve("other")));
        TlsFiles untrustedTls = other.issue("disk", "n1");
        long before = relay.stats().rejected(RelayRejection.UNTRUSTED);
        gateway.close();
        RelayedEndpoint untrusted =
                disk(DISK, untrustedTls, authority.issue("disk", "n1"), endpoint);
        await().until(() -> relay.stats().rejected(RelayRejection.UNTRUSTED) > before);
        assertThat(relay.stats().diskCount()).isZero();
        assertThat(untrusted.current()).isEmpty();

        // A relay needs a relay certificate.
        assertThatThrownBy(() -> new Relay(endpoint, LIMITS, gatewayTls, threads))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("cyx://gateway/g1");

        TlsFiles secondTls = authority.issue("disk", "n2");
        RelayedEndpoint second = disk(new DiskId("n2"), secondTls, endpoint);
        await().until(() -> second.current().isPresent());
        client.ping(new DiskId("n2"), endpoint).get(10, TimeUnit.SECONDS);
        assertThatThrownBy(() -> client.ping(DISK, endpoint).get(10, TimeUnit.SECONDS))
                .cause()
                .isInstanceOf(ShardException.class);

        // The relay forwards any client, and the node authenticates it.
        ShardClient foreign = client(other.issue("gateway", "g1"));
        assertThatThrownBy(() -> foreign.ping(new DiskId("n2"), endpoint).get(10, TimeUnit.SECONDS))
                .cause()
                .isInstanceOf(ShardException.class);

        authority.revoke(secondTls);
        await().until(() -> relay.stats().diskCount() == 0);
    }

    @Test
    void servesClientsDuringConnectionFlood() throws Exception {
        DiskEndpoint endpoint = freeEndpoint();
        Relay relay = relay(endpoint, threads);
        RelayedEndpoint node = disk(DISK, authority.issue("disk", "n1"), endpoint);
        await().until(() -> node.current().isPresent());
        client.ping(DISK, endpoint).get(10, TimeUnit.SECONDS);
        List<Socket> flood = new ArrayList<>();
        try {
            for (int i = 0; i < 10 * LIMITS.pendingHandshakesMax(); i++) {
                Socket socket = new Socket(endpoint.host(), endpoint.port());
                flood.add(socket);
                if (i % 3 == 1) {
                    socket.getOutputStream().write("CYXR, or so it says".getBytes(UTF_8));
                } else if (i % 3 == 2) {
                    socket.getOutputStream().write(new byte[] {22, 3, 1, 2, 0, 1});
                }
                if (i % 100 == 99) {
                    client(gatewayTls).ping(DISK, endpoint).get(10, TimeUnit.SECONDS);
                }
            }
            client.ping(DISK, endpoint).get(10, TimeUnit.SECONDS);
            assertThat(relay.stats().rejected(RelayRejection.CROWDED_OUT)).isPositive();
            await().until(() ->
                    relay.stats().rejected(RelayRejection.CROWDED_OUT)
                                    + relay.stats().rejected(RelayRejection.LATE)
                            >= flood.size());
            assertThat(node.current()).contains(endpoint);
        } finally {
            for (Socket socket : flood) {
                socket.close();
            }
        }
    }

    @Test
    void aDiskLeavesARelayOfARetiredAuthorityUntilItIsReissued() throws Exception {
        TestAuthority next = new TestAuthority(Files.createDirectory(directory.resolve("next")));
        authority.trust(authority, next);
        next.trust(authority, next);
        DiskEndpoint endpoint = freeEndpoint();
        TlsFiles relayTls = authority.issue("relay", "r1");
        Relay relay = new Relay(endpoint, LIMITS, relayTls, threads);
        open.add(relay);
        relay.start();
        RelayedEndpoint node = disk(DISK, next.issue("disk", "n1"), endpoint);
        await().until(() -> node.current().isPresent());

        next.trust(next);
        await().until(() -> relay.stats().diskCount() == 0);
        next.renew(relayTls, "relay", "r1");
        await().until(() -> relay.stats().diskCount() == 1);
        client(next.issue("gateway", "g2")).ping(DISK, endpoint).get(20, TimeUnit.SECONDS);
    }

    private Relay relay(DiskEndpoint endpoint, NetThreads loops) throws IOException {
        Relay relay = new Relay(endpoint, LIMITS, authority.issue("relay", "r1"), loops);
        open.add(relay);
        relay.start();
        return relay;
    }

    private RelayedEndpoint disk(DiskId id, TlsFiles tls, DiskEndpoint... relays)
            throws IOException {
        return disk(id, tls, tls, relays);
    }

    /**
     * Starts a node that does not listen.
     *
     * @param relayTls credentials presented to relays
     * @param serverTls credentials presented to clients
     */
    private RelayedEndpoint disk(
            DiskId id, TlsFiles relayTls, TlsFiles serverTls, DiskEndpoint... relays)
            throws IOException {
        ShardServer server =
                new ShardServer(
                        id, new DiskEndpoint("127.0.0.1", 1), shards, SERVER, serverTls, threads);
        open.add(server);
        RelayedEndpoint node =
                new RelayedEndpoint(
                        id, List.of(relays), server, relayTls, threads, KEEPALIVE_TIMEOUT_MS);
        open.add(node);
        node.start();
        return node;
    }

    private ShardClient client(TlsFiles tls) throws IOException {
        ShardClient created =
                new ShardClient(
                        ShardClientConfig.standard(),
                        tls,
                        threads,
                        TransportConfig.of(Transport.TCP));
        open.add(created);
        return created;
    }

    private CompletableFuture<Void> put(DiskEndpoint endpoint, int number, byte[] bytes) {
        ByteBuf payload = ByteBufAllocator.DEFAULT.directBuffer().writeBytes(bytes);
        return client.put(DISK, endpoint, shard(number), payload, Blake3.hash(bytes));
    }

    private byte[] get(DiskEndpoint endpoint, int number, int lengthBytes) throws Exception {
        ByteBuf got =
                client.get(DISK, endpoint, shard(number), 0, lengthBytes).get(20, TimeUnit.SECONDS);
        byte[] bytes = new byte[got.readableBytes()];
        got.readBytes(bytes).release();
        return bytes;
    }

    private static ShardId shard(int number) {
        return new ShardId(new ChunkId(new StreamId(new UUID(1, 2)), number), 0);
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofSeconds(20));
    }

    private static DiskEndpoint freeEndpoint() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return new DiskEndpoint("127.0.0.1", socket.getLocalPort());
        }
    }
}
