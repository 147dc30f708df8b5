package io.cyxcloud.shardstore.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.LocalDisks;
import io.cyxcloud.shardstore.protocol.NetThreads;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.protocol.ShardUpload;
import io.cyxcloud.shardstore.server.InMemoryShardHandler;
import io.cyxcloud.shardstore.server.ServerLimits;
import io.cyxcloud.shardstore.server.ShardServer;
import io.cyxcloud.testkit.Seeds;
import io.cyxcloud.testkit.TestAuthority;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that streamed uploads, limits and failures behave the same over TCP, over QUIC and within a
 * process (AUTO), and that every piece is released.
 */
@ParameterizedClass
@EnumSource
class ShardUploadTest {
    private static final int BLOCK = 65_536;
    private static final int WAIT_SECONDS = 60;
    private static final DiskId DISK = new DiskId("n1");
    private static final ServerLimits LIMITS =
            new ServerLimits(8, 16, 256, 1 << 20, 32 << 20, 60_000, 60_000, 300_000, 50);

    @TempDir static Path directory;
    private static TestAuthority authority;
    private static TlsFiles nodeTls;
    private static TlsFiles gatewayTls;
    private static NetThreads threads;
    private static ExecutorService executor;

    @Parameter Transport transport = Transport.TCP;
    private final SplittableRandom random = new SplittableRandom(Seeds.next());
    private final LocalDisks localDisks = new LocalDisks();
    private final List<ShardClient> clients = new ArrayList<>();
    private final List<ByteBuf> pieces = new ArrayList<>();
    private InMemoryShardHandler shards;
    private DiskEndpoint endpoint;
    private ShardServer server;

    @BeforeAll
    static void certificates() {
        authority = new TestAuthority(directory);
        nodeTls = authority.issue("disk", "n1");
        gatewayTls = authority.issue("gateway", "g1");
        threads = new NetThreads(2, "test-net");
        executor = Executors.newFixedThreadPool(2);
    }

    @AfterAll
    static void stop() {
        threads.close();
        executor.shutdownNow();
    }

    @BeforeEach
    void start() throws IOException {
        shards = new InMemoryShardHandler(executor);
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            endpoint = new DiskEndpoint("127.0.0.1", socket.getLocalPort());
        }
        startServer();
    }

    private void startServer() throws IOException {
        server = new ShardServer(DISK, endpoint, shards, LIMITS, nodeTls, threads);
        server.start();
        if (transport == Transport.AUTO) {
            server.serveLocally(localDisks, endpoint);
        }
    }

    @AfterEach
    void assertNothingIsLeft() {
        shards.gate.complete(null);
        clients.forEach(ShardClient::close);
        server.close();
        await(() -> server.uploadsOpen() == 0 && server.requestsInFlight() == 0);
        await(() -> pieces.stream().allMatch(piece -> piece.refCnt() == 0));
        assertThat(server.bytesInFlight()).isZero();
    }

    @Test
    void storesPipelinedPiecesOfAnySize() throws Exception {
        ShardClient client = client(gatewayTls);
        for (int size : new int[] {1, BLOCK, BLOCK + 1, 1 + random.nextInt(3 << 20)}) {
            byte[] content = content(size);
            ShardUpload upload = client.open(DISK, endpoint, shard(size), 3 << 20);
            List<CompletableFuture<Void>> writes = new ArrayList<>();
            for (int offset = 0; offset < size; ) {
                int length = Math.min(size - offset, BLOCK * (1 + random.nextInt(9)));
                writes.add(upload.write(piece(content, offset, length)));
                offset += length;
            }
            CompletableFuture<Void> durable = upload.finish(Blake3.hash(content));
            upload.abort(); // Too late.
            join(durable);
            assertThat(writes).allSatisfy(write -> assertThat(write).isCompleted());
            assertThat(pieces).allSatisfy(piece -> assertThat(piece.refCnt()).isZero());
            ByteBuf read = join(client.get(DISK, endpoint, shard(size), 0, size));
            assertThat(ByteBufUtil.getBytes(read)).isEqualTo(content);
            read.release();
            assertThat(join(client.stat(DISK, endpoint, shard(size))).sizeBytes()).isEqualTo(size);
        }
        assertThat(server.connectionCount() == 0).isEqualTo(transport == Transport.AUTO);
    }

    @Test
    void aStepThatWaitsForAnotherKeepsItsTrace() throws Exception {
        var trace = new TraceContext("1".repeat(32), "2".repeat(16));
        byte[] content = content(BLOCK);
        ShardUpload upload = client(gatewayTls).open(DISK, endpoint, shard(0), BLOCK);
        shards.pieceGate = new CompletableFuture<>();
        CompletableFuture<Void> durable =
                upload.write(piece(content, 0, BLOCK))
                        .thenCompose(_ ->
                                TraceContext.within(
                                        trace, () -> upload.finish(Blake3.hash(content))));
        shards.pieceGate.complete(null);
        join(durable);
        assertThat(shards.finishTrace).isEqualTo(trace);
    }

    @Test
    void hundredsOfUploadsShareASmallWindowWithReads() throws Exception {
        ShardClient client = client(gatewayTls);
        shards.shards.put(shard(999), new byte[100]);
        byte[] content = content(BLOCK + 100);
        List<ShardUpload> uploads = new ArrayList<>();
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int i = 0; i < 256; i++) {
            uploads.add(client.open(DISK, endpoint, shard(i), content.length));
            calls.add(uploads.getLast().write(piece(content, 0, BLOCK)));
        }
        join(CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new)));
        assertThat(server.uploadsOpen()).isEqualTo(256);
        await(() -> server.bytesInFlight() == 0 && server.requestsInFlight() == 0);
        var hash = Blake3.hash(content);
        for (ShardUpload upload : uploads) {
            calls.add(client.get(DISK, endpoint, shard(999), 0, 9).thenApply(ByteBuf::release));
            calls.add(upload.write(piece(content, BLOCK, 100)));
            calls.add(upload.finish(hash));
        }
        join(CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new)));
        assertThat(shards.shards).hasSize(257);
        assertThat(server.stats().requestsBusy()).isZero();
    }

    @Test
    void abortedAndInvalidUploadsStoreNothing() throws Exception {
        ShardClient client = client(gatewayTls);
        byte[] content = content(BLOCK);
        ShardUpload aborted = client.open(DISK, endpoint, shard(0), 2 * BLOCK);
        join(aborted.write(piece(content, 0, BLOCK)));
        aborted.abort();
        aborted.abort();
        assertFails(aborted.write(piece(content, 0, BLOCK)), ShardFailure.REJECTED);
        assertFails(aborted.finish(Blake3.hash(content)), ShardFailure.REJECTED);

        ShardUpload unaligned = client.open(DISK, endpoint, shard(1), 2 * BLOCK);
        join(unaligned.write(piece(content, 0, 100)));
        assertFails(unaligned.write(piece(content, 0, 100)), ShardFailure.REJECTED);
        assertFails(unaligned.finish(Blake3.hash(content)), ShardFailure.REJECTED);

        ShardUpload tooLong = client.open(DISK, endpoint, shard(2), 99);
        assertFails(tooLong.write(piece(content, 0, 100)), ShardFailure.REJECTED);
        ShardUpload empty = client.open(DISK, endpoint, shard(3), 99);
        assertFails(empty.finish(Blake3.hash(content)), ShardFailure.REJECTED);
        await(() -> server.uploadsOpen() == 0);
        assertThat(shards.shards).isEmpty();
    }

    @Test
    void enforcesRolePermissions() throws Exception {
        ShardClient operator = client(authority.issue("operator", "anna"));
        ShardUpload upload =
                client(authority.issue("relay", "r1")).open(DISK, endpoint, shard(0), 9);
        assertFails(upload.write(piece(content(9), 0, 9)), ShardFailure.REJECTED);
        assertThat(join(operator.list(DISK, endpoint, ShardRange.all(), 9)).shards()).isEmpty();
        assertFails(client(gatewayTls).delete(DISK, endpoint, shard(0)), ShardFailure.REJECTED);
        assertThat(server.stats().requestsRejected()).isEqualTo(2);
    }

    @Test
    void uploadDoesNotSurviveARestartOfTheNode() throws Exception {
        ShardClient client = client(gatewayTls);
        byte[] content = content(BLOCK);
        ShardUpload upload = client.open(DISK, endpoint, shard(0), 2 * BLOCK);
        join(upload.write(piece(content, 0, BLOCK)));
        server.close();
        assertFails(client.ping(DISK, endpoint), ShardFailure.UNAVAILABLE);
        await(() -> server.uploadsOpen() == 0);
        startServer();
        await(() -> join(client.ping(DISK, endpoint)) == null);
        assertFails(upload.finish(Blake3.hash(content)), ShardFailure.UNAVAILABLE);
        assertThat(shards.shards).isEmpty();
    }

    @Test
    void closingTheClientAbortsItsUploads() throws Exception {
        ShardClient client = client(gatewayTls);
        join(client.open(DISK, endpoint, shard(0), 99).write(piece(content(9), 0, 9)));
        client.close();
        await(() -> server.uploadsOpen() == 0);
        assertFails(client.ping(DISK, endpoint), ShardFailure.UNAVAILABLE);
    }

    @Test
    void hungDiskTimesOutStartedAndQueuedRequests() throws Exception {
        ShardClient client = client(gatewayTls, 300, 1 << 20);
        shards.gate = new CompletableFuture<>();
        byte[] content = content(9);
        List<CompletableFuture<Void>> puts = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            puts.add(
                    client.put(
                            DISK, endpoint, shard(i), piece(content, 0, 9), Blake3.hash(content)));
        }
        // Over the network, the first timeout closes the silent connection.
        for (CompletableFuture<Void> put : puts) {
            assertThat(failureOf(put)).isIn(ShardFailure.TIMEOUT, ShardFailure.UNAVAILABLE);
        }
    }

    @Test
    void abortPassesAFullQueue() throws Exception {
        ShardClient client = client(gatewayTls, 600_000, 1 << 20);
        ShardUpload upload = client.open(DISK, endpoint, shard(0), 2 * BLOCK);
        join(upload.write(piece(content(BLOCK), 0, BLOCK)));
        shards.gate = new CompletableFuture<>();
        byte[] content = content(9);
        var hash = Blake3.hash(content);
        for (int i = 0; i < 128 + 4_096; i++) {
            var _ = client.put(DISK, endpoint, shard(1), Unpooled.wrappedBuffer(content), hash);
        }
        assertFails(client.ping(DISK, endpoint), ShardFailure.BUSY);

        upload.abort();

        await(() -> server.uploadsOpen() == 0);
        client.close();
    }

    @Test
    void hungDiskRetainsFewOfTheCallersBuffers() throws Exception {
        ShardClient client = client(gatewayTls, 300, 1 << 20);
        shards.gate = new CompletableFuture<>();
        List<CompletableFuture<Void>> puts = new ArrayList<>();
        var hash = Blake3.hash(new byte[9]);
        for (int i = 0; i < 4; i++) {
            pieces.add(Unpooled.wrappedBuffer(new byte[6 << 20]));
            puts.add(client.put(DISK, endpoint, shard(i), pieces.getLast().slice(0, 9), hash));
        }
        for (CompletableFuture<Void> put : puts) {
            assertThat(failureOf(put)).isIn(ShardFailure.TIMEOUT, ShardFailure.UNAVAILABLE);
        }
        assertThat(pieces.stream().filter(piece -> piece.refCnt() > 0))
                .hasSize(transport == Transport.AUTO ? 2 : 0);
    }

    @Test
    void uploadOutlivesTheRequestLimitOfItsConnection() throws Exception {
        ShardClient client = client(gatewayTls, 60_000, 5);
        byte[] content = content(BLOCK + 1);
        ShardUpload upload = client.open(DISK, endpoint, shard(0), 2 * BLOCK);
        join(upload.write(piece(content, 0, BLOCK)));
        for (int i = 0; i < 12; i++) {
            join(client.ping(DISK, endpoint));
        }
        join(upload.write(piece(content, BLOCK, 1)));
        join(upload.finish(Blake3.hash(content)));
        assertThat(shards.shards.get(shard(0))).isEqualTo(content);
    }

    private ShardClient client(TlsFiles tls) throws IOException {
        return client(tls, 60_000, 1 << 20);
    }

    private ShardClient client(TlsFiles tls, int timeoutMs, int quicRequestsMax)
            throws IOException {
        TransportConfig defaults = TransportConfig.of(transport);
        clients.add(
                new ShardClient(
                        new ShardClientConfig(
                                1, 1, 9, 128, 1 << 24, 4_096, 30_000, timeoutMs, 1, 9, 60_000),
                        tls,
                        threads,
                        new TransportConfig(
                                transport,
                                defaults.locality(),
                                defaults.datagramBytes(),
                                5_000,
                                1,
                                quicRequestsMax),
                        localDisks));
        return clients.getLast();
    }

    private byte[] content(int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return bytes;
    }

    private ByteBuf piece(byte[] content, int offset, int length) {
        pieces.add(Unpooled.directBuffer(length).writeBytes(content, offset, length));
        return pieces.getLast();
    }

    private static <T> T join(CompletableFuture<T> future) throws Exception {
        return future.get(WAIT_SECONDS, TimeUnit.SECONDS);
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInterval(5, TimeUnit.MILLISECONDS)
                .atMost(WAIT_SECONDS, TimeUnit.SECONDS)
                .ignoreExceptions()
                .until(condition);
    }

    private static void assertFails(CompletableFuture<?> future, ShardFailure failure) {
        assertThat(failureOf(future)).isEqualTo(failure);
    }

    private static ShardFailure failureOf(CompletableFuture<?> future) {
        assertThatThrownBy(() -> join(future)).hasCauseInstanceOf(ShardException.class);
        return ShardException.of(future.exceptionNow()).failure();
    }

    private static ShardId shard(int index) {
        return new ShardId(new ChunkId(new StreamId(new UUID(1, index)), index), 3);
    }
}
