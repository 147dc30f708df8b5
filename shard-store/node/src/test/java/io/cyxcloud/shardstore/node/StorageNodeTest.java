package io.cyxcloud.shardstore.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.disk.DiskCommand.DeleteShards;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.shardstore.engine.TestShards;
import io.cyxcloud.shardstore.engine.api.DeletedShard;
import io.cyxcloud.shardstore.engine.api.DiskMaintenanceConfig;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.engine.api.RequestPriority;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.StorageDirectoryException;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.kafka.HeartbeatSource;
import io.cyxcloud.shardstore.kafka.ShardPublisher;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardHandler;
import io.cyxcloud.shardstore.protocol.ShardReceiver;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.cyxcloud.shardstore.server.ServerLimits;
import io.cyxcloud.shardstore.server.ServerStats;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class StorageNodeTest {
    private static final DiskId ID = new DiskId("dc1-r1-n1");
    private static final PeerIdentity GATEWAY = new PeerIdentity(PeerRole.GATEWAY, "g1");
    private static final Instant NOW = Instant.ofEpochMilli(1_700_000_000_000L);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int UNPUBLISHED_MAX = 5;
    private static final DiskMaintenanceConfig MAINTENANCE =
            new DiskMaintenanceConfig(
                    50,
                    64L << 20,
                    Duration.ofDays(7),
                    32L << 20,
                    Duration.ofMillis(20),
                    Duration.ofMillis(50));

    /** A listener that does not use the network. */
    private static final class FakeListener implements ShardListener {
        final ShardHandler handler;
        volatile Optional<DiskEndpoint> advertisedEndpoint;

        FakeListener(ShardHandler handler, int port) {
            this.handler = handler;
            this.advertisedEndpoint = Optional.of(new DiskEndpoint("127.0.0.1", port));
        }

        @Override
        public void start() {}

        @Override
        public Optional<DiskEndpoint> advertisedEndpoint() {
            return advertisedEndpoint;
        }

        @Override
        public int requestsInFlight() {
            return 3;
        }

        @Override
        public ServerStats stats() {
            return new ServerStats(0, 0, Map.of(), 0, 0, 0, 0, 0, 0);
        }

        @Override
        public void close() {}
    }

    @TempDir Path directory;
    private final InMemoryShardEventSink eventLog = new InMemoryShardEventSink();

    @SuppressWarnings("NullAway.Init")
    private FakeListener listener;

    @SuppressWarnings("NullAway.Init")
    private StorageNode node;

    private List<Path> directories = List.of();

    private List<Path> directories() {
        return directories.isEmpty() ? List.of(directory) : directories;
    }

    private void start() throws IOException {
        start(ID);
    }

    private void start(DiskId id) throws IOException {
        node =
                StorageNode.start(
                        config(id, directories(), 7001),
                        eventLog,
                        eventLog,
                        () -> NOW,
                        handler -> listener = new FakeListener(handler, 7001));
    }

    private StorageNodeConfig config(DiskId id, List<Path> directories, int port) {
        return config(id, directories, port, List.of());
    }

    private StorageNodeConfig config(
            DiskId id, List<Path> directories, int port, List<DiskEndpoint> relays) {
        return new StorageNodeConfig(
                id,
                new DiskLocation("dc1", "r1"),
                new DiskEndpoint("127.0.0.1", port),
                "",
                relays,
                directories,
                new TlsFiles(directory, directory, directory),
                EngineConfig.of(1L << 40, MAINTENANCE),
                new StorageNodeLimits(
                        ServerLimits.standard(), 1, 16, UNPUBLISHED_MAX, Duration.ofMillis(20)));
    }

    @AfterEach
    void close() {
        if (node != null) {
            node.close();
        }
    }

    private static ShardId shard(int number) {
        return new ShardId(new ChunkId(new StreamId(new UUID(1, 2)), number), 0);
    }

    private static byte[] bytes(int number) {
        return ("shard " + number).repeat(1000).getBytes(java.nio.charset.StandardCharsets.UTF_8);
    }

    private static ShardEvent storedEvent(int number) {
        return new ShardStored(
                shard(number),
                ID,
                bytes(number).length,
                Blake3.hash(bytes(number)),
                NOW.toEpochMilli());
    }

    private void put(int number) {
        ByteBuf payload = Unpooled.directBuffer().writeBytes(bytes(number));
        Bytes hash = Blake3.hash(bytes(number));
        listener.handler.put(GATEWAY, shard(number), ShardSlice.of(payload, 0), hash).join();
    }

    private ShardFailure getFailure(int number) {
        try {
            listener.handler.get(GATEWAY, shard(number), 0, 1).join().blocks().release();
            throw new AssertionError("no failure");
        } catch (CompletionException e) {
            return failure(e);
        }
    }

    private static ShardFailure failure(CompletionException e) {
        if (e.getCause() instanceof ShardException rejected) {
            return rejected.failure();
        }
        throw e;
    }

    /** The roles of repair, checkpoints and packing. */
    @ParameterizedTest
    @EnumSource(names = {"REPAIR", "METADATA", "WORKER"})
    void aRequestOvertakesBackgroundReadsWhichFollowInLogOrder(PeerRole role) throws IOException {
        start();
        List<Integer> logOrder = List.of(3, 1, 4, 2);
        logOrder.forEach(this::put);
        PeerIdentity peer = new PeerIdentity(role, "b1");
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        Thread test = Thread.currentThread();
        Runnable blockReader =
                () -> {
                    if (!Thread.currentThread().equals(test)) {
                        blocked.complete(null);
                        released.join();
                    }
                };
        while (listener.handler.verify(peer, shard(1)).thenRun(blockReader).isDone()) {
            // The read ended before the callback was attached.
        }
        List<Integer> served = new CopyOnWriteArrayList<>();
        try {
            assertThat(blocked).succeedsWithin(TIMEOUT);
            for (int number : List.of(1, 2, 3, 4)) {
                var _ = read(peer, number).thenRun(() -> served.add(number));
            }
            assertThat(read(GATEWAY, 1)).succeedsWithin(TIMEOUT);
            assertThat(served).isEmpty();
        } finally {
            released.complete(null);
        }
        await().atMost(TIMEOUT).until(() -> served.size() == logOrder.size());
        assertThat(served).isEqualTo(logOrder);
    }

    private CompletableFuture<?> read(PeerIdentity from, int number) {
        return listener.handler
                .get(from, shard(number), 0, 1)
                .thenApply(slice -> slice.blocks().release());
    }

    @ParameterizedTest
    @EnumSource(names = {"REPAIR", "METADATA", "WORKER"})
    void backgroundWritesWaitForRequests(PeerRole role) throws IOException {
        start();
        PeerIdentity peer = new PeerIdentity(role, "b1");
        RequestPriority priority = node.disks().priority();
        var request = priority.track(new CompletableFuture<Void>());
        CompletableFuture<Void> put;
        // Holding the monitor keeps the reply in its wait, however short that is.
        synchronized (priority) {
            ShardSlice slice = ShardSlice.of(Unpooled.directBuffer().writeBytes(bytes(1)), 0);
            put = listener.handler.put(peer, shard(1), slice, Blake3.hash(bytes(1)));
            await().atMost(TIMEOUT).until(() -> eventLog.events.contains(storedEvent(1)));
            assertThat(put).isNotDone();
        }
        request.complete(null);
        assertThat(put).succeedsWithin(TIMEOUT);
    }

    @Test
    void aHoldDelaysOnlyLaterChangesAndEndsWithAReport() throws IOException {
        start();
        var sink = new InMemoryShardEventSink();
        try (var publisher = new ShardPublisher(ID, sink, InstantSource.fixed(NOW), 100)) {
            publisher.onDurable(new DeletedShard(TestShards.id(1), 0, new LogPoint(1, 0)));
            publisher.hold(Duration.ofDays(1));
            publisher.onDurable(new DeletedShard(TestShards.id(2), 0, new LogPoint(2, 0)));
            publisher.start(node.disks().engines().getFirst());
            await().atMost(TIMEOUT).until(() -> sink.events.size() == 1);

            publisher.onCorrupt(TestShards.id(3), "flipped");
            await().atMost(TIMEOUT).until(() -> sink.events.size() == 3);
            assertThat(sink.events.getLast().shard()).isEqualTo(TestShards.id(3));
        }
    }

    @Test
    void publishesEachStoredShard() throws IOException {
        start();
        put(1);
        put(2);
        put(1);

        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(eventLog.events)
                                .containsExactly(storedEvent(1), storedEvent(2)));
        assertThat(listener.handler.stat(GATEWAY, shard(1)).join().sizeBytes())
                .isEqualTo(bytes(1).length);
    }

    @Test
    void deleteCommandEmitsEventForEveryShard() throws IOException {
        start();
        put(1);
        put(2);
        DeleteShards command = new DeleteShards(ID, List.of(shard(1), shard(3)), 5);

        node.execute(command);
        node.execute(command);

        assertThat(getFailure(1)).isEqualTo(ShardFailure.NOT_FOUND);
        assertThat(listener.handler.stat(GATEWAY, shard(2)).join().sizeBytes()).isPositive();
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        eventLog.events.stream()
                                                .filter(ShardDeleted.class::isInstance)
                                                .map(ShardEvent::shard))
                                .containsExactlyInAnyOrder(shard(1), shard(1), shard(3), shard(3)));
    }

    @Test
    void acknowledgesPutsDuringLogOutageAndCatchesUp() throws IOException {
        start();
        eventLog.unavailable = true;
        put(1);
        put(2);
        assertThat(eventLog.events).isEmpty();

        eventLog.unavailable = false;

        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(eventLog.events)
                                .containsExactlyInAnyOrder(storedEvent(1), storedEvent(2)));
    }

    @Test
    void isBusyWhenTooMuchIsUnpublished() throws IOException {
        start();
        eventLog.unavailable = true;
        for (int number = 0; number < UNPUBLISHED_MAX; number++) {
            put(number);
        }

        assertThatThrownBy(() -> put(UNPUBLISHED_MAX))
                .isInstanceOfSatisfying(
                        CompletionException.class,
                        e -> assertThat(failure(e)).isEqualTo(ShardFailure.BUSY));

        eventLog.unavailable = false;
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> {
                    put(UNPUBLISHED_MAX);
                    assertThat(eventLog.events).contains(storedEvent(UNPUBLISHED_MAX));
                });
    }

    @Test
    void anExcludedNodeServesOnlyReads() throws IOException {
        start();
        put(1);
        AtomicInteger checks = new AtomicInteger();
        node.excludeWhile(() -> checks.incrementAndGet() > 0);
        await().atMost(TIMEOUT).until(() -> checks.get() > 0);
        int sentCount = eventLog.heartbeats.size();
        int checkCount = checks.get();
        await().atMost(TIMEOUT).until(() -> checks.get() > checkCount + 2);
        assertThat(eventLog.heartbeats).hasSize(sentCount);

        assertThat(read(GATEWAY, 1)).succeedsWithin(TIMEOUT);
        assertThatThrownBy(() -> put(2)).hasMessageContaining("is excluded");
        assertThatThrownBy(
                        listener.handler.open(GATEWAY, shard(2), 1).finish(Blake3.hash(bytes(2)))
                                ::join)
                .hasMessageContaining("is excluded");

        node.excludeWhile(() -> false);
        put(2);
        await().atMost(TIMEOUT).until(() -> eventLog.heartbeats.size() > sentCount);
    }

    @Test
    void publishesPendingEventsAfterRestart() throws IOException {
        start();
        put(1);
        await().atMost(TIMEOUT).until(() -> eventLog.events.size() == 1);
        eventLog.unavailable = true;
        put(2);
        put(3);
        node.close();
        assertThat(eventLog.events).hasSize(1);

        eventLog.unavailable = false;
        start();

        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(eventLog.events).contains(storedEvent(2), storedEvent(3)));
        node.close();
        eventLog.events.clear();
        start();
        put(4);
        await().atMost(TIMEOUT).until(() -> eventLog.events.contains(storedEvent(4)));
        assertThat(eventLog.events).containsExactly(storedEvent(4));
    }

    @Test
    void reportsAMissingShardOnce() throws IOException {
        start();
        assertThat(getFailure(9)).isEqualTo(ShardFailure.NOT_FOUND);
        assertThat(getFailure(9)).isEqualTo(ShardFailure.NOT_FOUND);
        put(1);

        ShardEvent missing = new ShardMissing(shard(9), ID, GATEWAY.toString(), NOW.toEpochMilli());
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(eventLog.events)
                                .containsExactlyInAnyOrder(missing, storedEvent(1)));
    }

    @Test
    void reportsACorruptShard() throws IOException {
        start();
        put(1);
        Path segment = directory.resolve("segments").resolve("segment-0000000000.seg");
        byte[] content = Files.readAllBytes(segment);
        content[500] ^= 1;
        Files.write(segment, content);

        assertThat(getFailure(1)).isEqualTo(ShardFailure.CORRUPT);

        await().atMost(TIMEOUT)
                .until(() ->
                        eventLog.events.stream()
                                .anyMatch(e ->
                                        e instanceof ShardCorrupt corrupt
                                                && corrupt.shard().equals(shard(1))));
    }

    @Test
    void heartbeatsReportTheWritesOfGateways() throws IOException {
        start();
        put(1);
        await().atMost(TIMEOUT)
                .until(() ->
                        eventLog.heartbeats.stream()
                                .anyMatch(one ->
                                        one.gatewayWriteCount() == 1
                                                && one.gatewayWriteP99Us() > 0));
    }

    @Test
    void sendsHeartbeats() throws IOException {
        start();
        await().atMost(TIMEOUT).until(() -> eventLog.heartbeats.size() >= 3);
        node.close();

        List<Heartbeat> heartbeats = List.copyOf(eventLog.heartbeats);
        assertThat(heartbeats).extracting(Heartbeat::sequence).startsWith(1L, 2L, 3L);
        Heartbeat first = heartbeats.getFirst();
        assertThat(first.disk()).isEqualTo(ID);
        assertThat(first.capacityBytes()).isEqualTo(1L << 40);
        assertThat(first.requestsInFlight()).isEqualTo(3);
        assertThat(first.degradedReason()).isEmpty();
        assertThat(first.atMs()).isEqualTo(NOW.toEpochMilli());
    }

    @Test
    void sendsNoHeartbeatsUntilRelayAcceptsIt() throws IOException {
        List<DiskEndpoint> relays =
                List.of(new DiskEndpoint("relay1", 7201), new DiskEndpoint("relay2", 7201));
        node =
                StorageNode.start(
                        config(ID, directories(), 7001, relays),
                        eventLog,
                        eventLog,
                        () -> NOW,
                        handler -> {
                            listener = new FakeListener(handler, 7001);
                            listener.advertisedEndpoint = Optional.empty();
                            return listener;
                        });
        put(1);
        await().atMost(TIMEOUT).until(() -> !eventLog.events.isEmpty());
        assertThat(eventLog.heartbeats).isEmpty();
        for (DiskEndpoint relay : relays) {
            listener.advertisedEndpoint = Optional.of(relay);
            await().atMost(TIMEOUT)
                    .until(() ->
                            eventLog.heartbeats.stream()
                                            .filter(heartbeat -> heartbeat.endpoint().equals(relay))
                                            .count()
                                    > 2);
        }
        assertThat(node.duplicateDetected())
                .as("the node does not detect itself as a duplicate")
                .isNotDone();
        assertThat(eventLog.heartbeats)
                .extracting(Heartbeat::sequence)
                .startsWith(1L, 2L, 3L)
                .isSorted();
    }

    @Test
    void aDirectoryBelongsToOneNode() throws IOException {
        start();
        assertThatThrownBy(this::start)
                .isInstanceOf(StorageDirectoryException.class)
                .hasMessageContaining("in use");
        node.close();

        assertThatThrownBy(() -> start(new DiskId("other")))
                .isInstanceOf(StorageDirectoryException.class)
                .hasMessage(
                        "directory " + directory + " belongs to disk 'dc1-r1-n1', not to other");
    }

    private void startOnThreeDisks() throws IOException {
        directories =
                List.of(directory.resolve("a"), directory.resolve("b"), directory.resolve("c"));
        start();
    }

    private boolean isStored(int number) {
        try {
            return listener.handler.stat(GATEWAY, shard(number)).join().sizeBytes() > 0;
        } catch (CompletionException e) {
            assertThat(failure(e)).isEqualTo(ShardFailure.NOT_FOUND);
            return false;
        }
    }

    @Test
    void spreadsShardsOverItsDisksAndFindsThemThere() throws IOException {
        startOnThreeDisks();
        for (int number = 0; number < 4; number++) {
            put(number);
        }
        await().atMost(TIMEOUT).until(() -> eventLog.events.size() == 4);
        putWithRetries(4, 24);

        assertThat(node.disks().engines()).hasSize(3);
        assertThat(node.disks().engines()).allMatch(engine -> engine.usedBytes() > 0);
        List<ShardId> listed = new ArrayList<>();
        node.disks()
                .forEachAfter(
                        Optional.of(shard(4)),
                        (id, stat) -> {
                            listed.add(id);
                            return listed.size() < 10;
                        });
        assertThat(listed)
                .isEqualTo(IntStream.range(5, 15).mapToObj(StorageNodeTest::shard).toList());
        long used = node.disks().usedBytes();
        putWithRetries(7, 8);
        assertThat(node.disks().usedBytes()).isEqualTo(used);
        node.disks().delete(shard(7)).join();
        assertThat(isStored(7)).isFalse();
        await().atMost(TIMEOUT)
                .until(() ->
                        eventLog.events.contains(
                                new ShardEvent.ShardDeleted(shard(7), ID, NOW.toEpochMilli())));
    }

    @Test
    void streamsAShardToOneOfSeveralDisksAndPublishesIt() throws IOException {
        startOnThreeDisks();
        for (int attempt = 0; attempt < 3; attempt++) {
            ShardReceiver upload = listener.handler.open(GATEWAY, shard(1), 1 << 20);
            var _ = upload.write(ShardSlice.of(Unpooled.wrappedBuffer(bytes(1)), 0));
            upload.finish(Blake3.hash(bytes(1))).join();
        }

        assertThat(listener.handler.verify(GATEWAY, shard(1)).join().sizeBytes())
                .isEqualTo(bytes(1).length);
        assertThat(node.disks().engines())
                .filteredOn(engine -> engine.stat(shard(1)).isPresent())
                .hasSize(1);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(eventLog.events).containsExactly(storedEvent(1)));
    }

    private void putWithRetries(int from, int to) {
        for (int number = from; number < to; number++) {
            int next = number;
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(5))
                    .ignoreExceptions()
                    .until(() -> {
                        put(next);
                        return true;
                    });
        }
    }

    private void awaitMissing(int number) {
        await().atMost(TIMEOUT)
                .until(() ->
                        eventLog.events.stream()
                                .anyMatch(e ->
                                        e instanceof ShardMissing missing
                                                && missing.shard().equals(shard(number))));
    }

    @Test
    void reportsShardsOfDiskLostAtRuntime() throws IOException {
        startOnThreeDisks();
        putWithRetries(0, 40);
        List<Integer> held = new ArrayList<>();
        node.disks().engines().getFirst().forEach((id, stat) -> held.add(id.chunk().index()));
        await().atMost(TIMEOUT).until(() -> eventLog.events.size() == 40);

        Path dead = directories.getFirst().resolve("segments");
        Files.move(dead, dead.resolveSibling("gone"));

        held.forEach(this::awaitMissing);
        for (int number = 0; number < 40; number++) {
            assertThat(isStored(number)).isEqualTo(!held.contains(number));
        }
        await().atMost(TIMEOUT)
                .until(() ->
                        eventLog.heartbeats.getLast().degradedReason().contains("disk lost")
                                && eventLog.heartbeats.getLast().failedReason().isEmpty());
        // The remaining disks accept the lost shards and new ones.
        putWithRetries(0, 50);
        for (int number = 0; number < 50; number++) {
            assertThat(isStored(number)).isTrue();
        }
        node.close();
        assertThat(eventLog.events.stream().filter(e -> e instanceof ShardMissing))
                .hasSameSizeAs(held);

        Files.writeString(dead, "not a directory");
        eventLog.events.clear();
        start();
        held.forEach(this::awaitMissing);
    }

    @Test
    void reportsShardsWhenOnlyDiskIsLost() throws IOException {
        start();
        putWithRetries(0, 4);
        Path dead = directory.resolve("segments");
        Files.move(dead, dead.resolveSibling("gone"));

        IntStream.range(0, 4).forEach(this::awaitMissing);
        await().atMost(TIMEOUT)
                .until(() -> eventLog.heartbeats.getLast().failedReason().contains("disk lost"));
    }

    @Test
    void lostDiskAffectsOnlyItsOwnShards() throws IOException {
        startOnThreeDisks();
        putWithRetries(0, 16);
        List<Integer> held = new ArrayList<>();
        node.disks().engines().get(1).forEach((id, stat) -> held.add(id.chunk().index()));
        node.close();
        Path lost = directories.get(1).resolve("segments");
        Files.move(lost, lost.resolveSibling("gone"));
        Files.writeString(lost, "not a directory");
        eventLog.heartbeats.clear();

        start();

        for (int number = 0; number < 16; number++) {
            assertThat(isStored(number)).isEqualTo(!held.contains(number));
        }
        await().atMost(TIMEOUT).until(() -> !eventLog.heartbeats.isEmpty());
        assertThat(eventLog.heartbeats.getFirst().degradedReason())
                .contains(directories.get(1) + "");
        held.forEach(this::awaitMissing);
    }

    @Test
    void rejectsCopyOfRunningNodesDirectory() throws IOException {
        start();
        put(1);
        Path copy = Files.createDirectory(directory.resolve("copy"));
        for (String file : List.of("disk-id", "disk-start")) {
            Files.copy(directory.resolve(file), copy.resolve(file));
        }
        await().atMost(TIMEOUT).until(() -> !eventLog.heartbeats.isEmpty());
        Incarnation first = Incarnation.of(eventLog.heartbeats.getFirst());
        HeartbeatSource beating =
                (id, sink) -> {
                    sink.accept(DuplicateNodeDetectorTest.heartbeat(first, 100));
                    sink.accept(DuplicateNodeDetectorTest.heartbeat(first, 101));
                    return () -> {};
                };

        assertThatThrownBy(() ->
                        StorageNode.start(
                                config(ID, List.of(copy), 7002),
                                eventLog,
                                beating,
                                () -> NOW,
                                handler -> new FakeListener(handler, 7002)))
                .isInstanceOf(StorageDirectoryException.class)
                .hasMessageStartingWith("disk dc1-r1-n1 is already running at 127.0.0.1:7001");
        assertThat(isStored(1)).isTrue();

        // The copy can be used once the original process has stopped.
        node.close();
        StorageNode.start(
                        config(ID, List.of(copy), 7002),
                        eventLog,
                        eventLog,
                        () -> NOW,
                        handler -> new FakeListener(handler, 7002))
                .close();
    }

    @Test
    void laterDuplicateProcessStops() throws Exception {
        start();
        await().atMost(TIMEOUT).until(() -> !eventLog.heartbeats.isEmpty());
        StorageNode second =
                StorageNode.start(
                        config(ID, List.of(directory.resolve("second")), 7002),
                        eventLog,
                        eventLog,
                        () -> NOW.plusMillis(1),
                        handler -> new FakeListener(handler, 7002));

        assertThat(second.duplicateDetected().get(10, TimeUnit.SECONDS)).contains("127.0.0.1:7001");

        int heartbeats = eventLog.heartbeats.size();
        await().atMost(TIMEOUT).until(() -> eventLog.heartbeats.size() > heartbeats + 2);
        assertThat(eventLog.heartbeats.getLast().endpoint().port()).isEqualTo(7001);
        assertThat(node.duplicateDetected()).isNotDone();
        put(1);
    }

    @Test
    void eachDirectoryNamesTheOthersOfItsNode() throws IOException {
        startOnThreeDisks();
        node.close();
        List<Path> former = directories;
        assertThat(NodeIdentity.completeOwners(former)).containsExactly(ID);
        assertThat(NodeIdentity.completeOwners(former.subList(0, 2))).isEmpty();

        directories = List.of(former.get(0), former.get(1), directory.resolve("replacement"));
        start();
        assertThat(NodeIdentity.completeOwners(directories)).containsExactly(ID);
        assertThat(NodeIdentity.completeOwners(former)).isEmpty();

        node.close();
        directories = former.subList(0, 1);
        start();
        assertThat(NodeIdentity.completeOwners(directories)).containsExactly(ID);
    }

    @Test
    void aDirectoryCountsOnceAndAnUnreadableOneIsMissed() throws IOException {
        Path first = directory.resolve("first");
        List<Path> both = List.of(first, directory.resolve("second"));
        NodeIdentity.claim(both, ID);
        assertThat(NodeIdentity.completeOwners(List.of(first, first))).isEmpty();

        NodeIdentity.claim(List.of(first, Files.createFile(directory.resolve("broken"))), ID);
        assertThat(NodeIdentity.completeOwners(both)).isEmpty();
    }

    @Test
    void rejectsDuplicateDiskId() throws IOException {
        startOnThreeDisks();
        node.close();
        Files.copy(
                directories.get(0).resolve("disk-id"),
                directories.get(1).resolve("disk-id"),
                StandardCopyOption.REPLACE_EXISTING);

        assertThatThrownBy(this::start)
                .isInstanceOf(StorageDirectoryException.class)
                .hasMessageContaining("are copies of one disk");
    }
}
