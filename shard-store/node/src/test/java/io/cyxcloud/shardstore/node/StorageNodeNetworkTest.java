package io.cyxcloud.shardstore.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.client.ShardClientConfig;
import io.cyxcloud.shardstore.client.Transport;
import io.cyxcloud.shardstore.client.TransportConfig;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.LocalDisks;
import io.cyxcloud.shardstore.protocol.NetThreads;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardPage;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.testkit.TestAuthority;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a complete node over mutual TLS. */
final class StorageNodeNetworkTest {
    private static final DiskId ID = new DiskId("n1");
    private static final ShardId SHARD =
            new ShardId(new ChunkId(new StreamId(new UUID(1, 2)), 0), 3);

    @TempDir Path directory;

    private static DiskEndpoint freeEndpoint() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return new DiskEndpoint("127.0.0.1", socket.getLocalPort());
        }
    }

    @Test
    void storesAndServesShardsAcrossRestart() throws Exception {
        TestAuthority authority = new TestAuthority(directory);
        DiskEndpoint at = freeEndpoint();
        StorageNodeConfig config =
                config(
                        ID,
                        new DiskLocation("dc1", "r1"),
                        at,
                        directory.resolve("n1"),
                        1L << 40,
                        authority.issue("disk", "n1"));
        byte[] bytes = new byte[430_000];
        new Random(1).nextBytes(bytes);
        Bytes hash = Blake3.hash(bytes);
        try (NetThreads threads = new NetThreads(1, "test");
                ShardClient client =
                        new ShardClient(
                                ShardClientConfig.standard(),
                                authority.issue("gateway", "g1"),
                                threads,
                                TransportConfig.of(Transport.AUTO))) {
            try (StorageNode node = start(config, threads)) {
                ByteBuf payload = ByteBufAllocator.DEFAULT.directBuffer().writeBytes(bytes);
                client.put(ID, at, SHARD, payload, hash).get(10, TimeUnit.SECONDS);
                assertThat(payload.refCnt()).isZero();
                assertThat(read(client, at, 100_000, 200_000))
                        .isEqualTo(Arrays.copyOfRange(bytes, 100_000, 300_000));
                assertThat(node.disks().stat(SHARD)).isPresent();
            }
            try (StorageNode node = start(config, threads)) {
                assertThat(read(client, at, 0, bytes.length)).isEqualTo(bytes);
                assertThat(client.stat(ID, at, SHARD).get(10, TimeUnit.SECONDS).blake3())
                        .isEqualTo(hash);
                node.disks().delete(SHARD).get(10, TimeUnit.SECONDS);
                assertThatThrownBy(() -> read(client, at, 0, 1))
                        .isInstanceOfSatisfying(
                                ShardException.class,
                                e -> assertThat(e.failure()).isEqualTo(ShardFailure.NOT_FOUND));
            }
        }
    }

    @Test
    void listsVerifiesAndDeletesStoredShards() throws Exception {
        TestAuthority authority = new TestAuthority(directory);
        DiskEndpoint at = freeEndpoint();
        StorageNodeConfig config =
                config(
                        ID,
                        new DiskLocation("dc1", "r1"),
                        at,
                        directory.resolve("n1"),
                        1L << 40,
                        authority.issue("disk", "n1"));
        List<ShardId> ids = new ArrayList<>();
        try (NetThreads threads = new NetThreads(1, "test");
                ShardClient repair =
                        new ShardClient(
                                ShardClientConfig.standard(),
                                authority.issue("repair", "r1"),
                                threads,
                                TransportConfig.of(Transport.QUIC));
                StorageNode node = start(config, threads)) {
            for (int i = 0; i < 7; i++) {
                // Use ids from both halves of the unsigned range.
                StreamId stream = new StreamId(new UUID(i < 4 ? i : -i, 9));
                ids.add(new ShardId(new ChunkId(stream, i), i));
                byte[] bytes = new byte[70_000 + i];
                ByteBuf payload = ByteBufAllocator.DEFAULT.directBuffer().writeBytes(bytes);
                repair.put(ID, at, ids.get(i), payload, Blake3.hash(bytes))
                        .get(20, TimeUnit.SECONDS);
            }
            ids.sort(ShardRange.ORDER);
            List<ShardId> listed = new ArrayList<>();
            ShardRange range = ShardRange.all();
            ShardPage page;
            do {
                page = repair.list(ID, at, range, 3).get(20, TimeUnit.SECONDS);
                page.shards().forEach(entry -> listed.add(entry.id()));
                range = range.resumeAfter(listed.getLast());
            } while (page.more());
            assertThat(listed).isEqualTo(ids);
            assertThat(repair.checksum(ID, at).get(20, TimeUnit.SECONDS))
                    .isEqualTo(ids.stream().mapToLong(ShardId::checksum).sum());
            ShardRange part = new ShardRange(Optional.of(ids.get(1)), Optional.of(ids.get(3)));
            assertThat(repair.list(ID, at, part, 3).get(20, TimeUnit.SECONDS).shards())
                    .extracting(ShardPage.Entry::id)
                    .containsExactly(ids.get(2), ids.get(3));

            assertThat(repair.verify(ID, at, ids.get(2)).get(20, TimeUnit.SECONDS))
                    .isEqualTo(node.disks().stat(ids.get(2)).orElseThrow());
            repair.delete(ID, at, ids.get(2)).get(20, TimeUnit.SECONDS);
            assertThat(node.disks().stat(ids.get(2))).isEmpty();
            assertThatThrownBy(() -> repair.verify(ID, at, ids.get(2)).get(20, TimeUnit.SECONDS))
                    .cause()
                    .isInstanceOfSatisfying(
                            ShardException.class,
                            e -> assertThat(e.failure()).isEqualTo(ShardFailure.NOT_FOUND));
        }
    }

    /** AUTO calls the node within the process. */
    @ParameterizedTest
    @EnumSource(Transport.class)
    void aClientIsServedInTheRoleOfItsCertificate(Transport transport) throws Exception {
        TestAuthority authority = new TestAuthority(directory);
        DiskEndpoint at = freeEndpoint();
        StorageNodeConfig config =
                config(
                        ID,
                        new DiskLocation("dc1", "r1"),
                        at,
                        directory.resolve("n1"),
                        1L << 40,
                        authority.issue("disk", "n1"));
        InMemoryShardEventSink log = new InMemoryShardEventSink();
        LocalDisks local = new LocalDisks();
        List<String> roles = List.of("gateway", "worker");
        try (NetThreads threads = new NetThreads(1, "test");
                StorageNode _ =
                        StorageNode.start(
                                config,
                                log,
                                log,
                                InstantSource.system(),
                                handler -> ServerListener.of(config, handler, threads, local))) {
            for (int i = 0; i < roles.size(); i++) {
                try (ShardClient client =
                        new ShardClient(
                                ShardClientConfig.standard(),
                                authority.issue(roles.get(i), "c" + i),
                                threads,
                                TransportConfig.of(transport),
                                transport == Transport.AUTO ? local : new LocalDisks())) {
                    var missing = client.get(ID, at, new ShardId(SHARD.chunk(), i), 0, 1);
                    assertThat(missing).failsWithin(20, TimeUnit.SECONDS);
                    if (transport != Transport.AUTO) {
                        var listing = client.list(ID, at, ShardRange.all(), 1);
                        assertThat(listing.handle((_, failure) -> failure == null).join())
                                .as("whether client %d may list shards", i)
                                .isEqualTo(roles.get(i).equals("worker"));
                    }
                }
            }
            await().until(() -> log.events.size() == roles.size());
        }
        assertThat(log.events)
                .map(event -> ((ShardMissing) event).reporter())
                .containsExactlyInAnyOrder("cyx://gateway/c0", "cyx://worker/c1");
    }

    private static StorageNode start(StorageNodeConfig config, NetThreads threads)
            throws IOException {
        InMemoryShardEventSink log = new InMemoryShardEventSink();
        return StorageNode.start(
                config,
                log,
                log,
                InstantSource.system(),
                handler -> ServerListener.of(config, handler, threads, new LocalDisks()));
    }

    private static byte[] read(ShardClient client, DiskEndpoint at, int offset, int lengthBytes) {
        ByteBuf buffer;
        try {
            buffer = client.get(ID, at, SHARD, offset, lengthBytes).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof ShardException rejected) {
                throw rejected;
            }
            throw e;
        }
        byte[] bytes = new byte[buffer.readableBytes()];
        buffer.readBytes(bytes).release();
        return bytes;
    }

    /** Returns a configuration with one disk and the default limits. */
    private static StorageNodeConfig config(
            DiskId id,
            DiskLocation location,
            DiskEndpoint endpoint,
            Path dataDir,
            long capacityBytes,
            TlsFiles tls) {
        return new StorageNodeConfig(
                id,
                location,
                endpoint,
                "",
                List.of(),
                List.of(dataDir),
                tls,
                EngineConfig.ofCapacity(capacityBytes),
                StorageNodeLimits.standard());
    }
}
