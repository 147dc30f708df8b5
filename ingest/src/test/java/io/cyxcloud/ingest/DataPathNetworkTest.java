package io.cyxcloud.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.ingest.api.ShardRebuilder;
import io.cyxcloud.ingest.api.ShardRebuilder.Outcome.Intact;
import io.cyxcloud.ingest.api.ShardRebuilder.Outcome.Rebuilt;
import io.cyxcloud.ingest.core.ChunkSizing;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.client.ShardClientConfig;
import io.cyxcloud.shardstore.client.Transport;
import io.cyxcloud.shardstore.client.TransportConfig;
import io.cyxcloud.shardstore.protocol.NetThreads;
import io.cyxcloud.testkit.Seeds;
import io.cyxcloud.testkit.TestAuthority;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the data path with RS(4,2) over mutual TLS against six nodes with real disks. */
class DataPathNetworkTest {
    /** Chunks of three stripes, so that shards are streamed. */
    private static final IngestConfig CONFIG =
            new IngestConfig(
                    new ChunkSizing.Fixed(3 << 20),
                    16 << 10,
                    32L << 20,
                    3,
                    2,
                    60_000,
                    20,
                    1_000,
                    60_000,
                    60_000);

    @TempDir private Path directory;
    private final Random random = new Random(Seeds.next());
    private final List<RealDisk> disks = new ArrayList<>();
    private NetThreads threads;
    private ShardClient client;
    private SimulatedCluster log;
    private ShardTransport transport;
    private DataPath path;

    @BeforeEach
    void open() throws IOException {
        TestAuthority certificates = new TestAuthority(directory);
        threads = new NetThreads(2, "test-net");
        List<DiskInfo> infos = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            String name = "n" + i;
            Path disk = Files.createDirectory(directory.resolve("disk-" + name));
            disks.add(new RealDisk(name, disk, certificates.issue("disk", name), threads));
            infos.add(disks.getLast().info);
        }
        client =
                new ShardClient(
                        ShardClientConfig.standard(),
                        certificates.issue("gateway", "g1"),
                        threads,
                        TransportConfig.of(Transport.AUTO));
        log = new SimulatedCluster(infos, random);
        transport = ShardTransport.of(client);
        path =
                new DataPath(
                        CONFIG,
                        log,
                        transport,
                        FileKeyProvider.open(directory.resolve("kek")),
                        log,
                        "gateway");
    }

    @AfterEach
    void assertAllMemoryReleased() {
        await().atMost(Duration.ofSeconds(10))
                .untilAsserted(() -> {
                    assertThat(path.freeBytes()).isEqualTo(CONFIG.bytesInFlightMax());
                    assertThat(path.usedBytes()).isZero();
                });
        client.close();
        disks.forEach(RealDisk::close);
        threads.close();
        log.close();
    }

    private byte[] body(int size) {
        byte[] body = new byte[size];
        random.nextBytes(body);
        return body;
    }

    private StreamManifest write(byte[] body) throws IOException {
        ByteBuffer remaining = ByteBuffer.wrap(body);
        BodySource source =
                into -> {
                    int count = Math.min(remaining.remaining(), into.remaining());
                    into.put(remaining.slice(remaining.position(), count));
                    remaining.position(remaining.position() + count);
                    return count == 0 ? -1 : count;
                };
        return path.writer()
                .write(new StreamId(UUID.randomUUID()), StorageClass.COMPACT, source, body.length);
    }

    private byte[] read(StreamManifest stream, int offset, int length) throws IOException {
        ByteBuffer out = ByteBuffer.allocate(length);
        path.reader()
                .read(
                        List.of(stream),
                        offset,
                        length,
                        bytes -> {
                            out.put(bytes.nioBuffer());
                            bytes.release();
                        });
        assertThat(out.hasRemaining()).isFalse();
        return out.array();
    }

    private void awaitAllShardsStored(StreamManifest stream) {
        await().atMost(Duration.ofSeconds(10))
                .ignoreException(CompletionException.class)
                .until(() -> {
                    for (int chunk = 0; chunk < stream.chunkCount(); chunk++) {
                        for (int index = 0; index < 6; index++) {
                            ChunkId id = new ChunkId(stream.stream(), chunk);
                            DiskInfo node = disks.get((index + chunk) % 6).info;
                            transport.stat(node, new ShardId(id, index)).join();
                        }
                    }
                    return true;
                });
    }

    @Test
    void readsSurviveLossOfTwoOfSixDisks() throws IOException {
        byte[] body = body((5 << 20) + 3);
        StreamManifest stream = write(body);
        awaitAllShardsStored(stream);
        assertThat(read(stream, 0, body.length)).isEqualTo(body);
        disks.get(1).stopListening();
        byte[] second = body(70_000);
        StreamManifest writtenWithOneDiskDown = write(second);
        disks.get(4).stopListening();
        assertThat(read(stream, 0, body.length)).isEqualTo(body);
        assertThat(read(writtenWithOneDiskDown, 0, second.length)).isEqualTo(second);
        assertThat(read(stream, 1_000_000, 100_000))
                .isEqualTo(java.util.Arrays.copyOfRange(body, 1_000_000, 1_100_000));
        assertThatThrownBy(() -> write(second))
                .hasMessage("5 of 6 shards must be stored, only 4 disks accepted one");
        disks.get(0).stopListening();
        assertThatThrownBy(() -> read(stream, 0, body.length))
                .isInstanceOfSatisfying(
                        IngestException.class,
                        e -> assertThat(e.kind()).isEqualTo(IngestException.Kind.UNREADABLE))
                .hasMessageContaining("3 of 6 shards are readable, 4 are needed");
    }

    @Test
    void bitFlipOnDiskIsMaskedReportedAndRepaired() throws IOException {
        byte[] body = body(3 << 20);
        StreamManifest stream = write(body);
        awaitAllShardsStored(stream);
        ShardId shard = new ShardId(new ChunkId(stream.stream(), 0), 2);
        disks.get(2).flipOnDisk(shard);
        assertThat(read(stream, 0, body.length)).isEqualTo(body);
        await().atMost(Duration.ofSeconds(5)).until(() -> !log.reports.isEmpty());
        assertThat(log.reports)
                .singleElement()
                .isInstanceOfSatisfying(
                        ShardCorrupt.class, e -> assertThat(e.shard()).isEqualTo(shard));
        ShardRebuilder rebuilder = DataPath.rebuilder(CONFIG, log, transport, log, "repair");
        ChunkLocation location = log.locate(stream.stream(), 0, 1).getFirst();
        Map<Integer, DiskInfo> target = Map.of(2, disks.get(2).info);
        assertThat(rebuilder.rebuild(location, target).get(2)).isInstanceOf(Rebuilt.class);
        assertThat(rebuilder.rebuild(location, target).get(2)).isInstanceOf(Intact.class);
        disks.get(0).stopListening();
        disks.get(5).stopListening();
        assertThat(read(stream, 0, body.length)).isEqualTo(body);
    }
}
