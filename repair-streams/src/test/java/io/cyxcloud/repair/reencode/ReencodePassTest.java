package io.cyxcloud.repair.reencode;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.placement.api.query.MetadataResponse.ChunkCountsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.CodedStreamsResponse;
import io.cyxcloud.repair.core.pace.BackgroundThrottle;
import io.cyxcloud.repair.core.reencode.ReencodeLimits;
import io.cyxcloud.repair.core.reencode.ReencodeSchedule.Outcome;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ReencodePassTest {
    private static final int IN_FLIGHT = 3;
    private static final DiskInfo DISK =
            new DiskInfo(
                    new DiskId("d"),
                    new DiskLocation("dc", "r"),
                    new DiskEndpoint("h", 1),
                    1_000,
                    DiskHealth.HEALTHY);

    @Test
    @Timeout(60)
    void concurrentStreamsShareTheFreeSpace() throws Exception {
        var together = new Phaser(IN_FLIGHT);
        var admitted = new AtomicInteger();
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        ReencodePass pass =
                pass((_, _, admission) -> {
                    threads.add(Thread.currentThread());
                    together.awaitAdvanceInterruptibly(together.arrive());
                    boolean fits = admission.reserveSpace(400);
                    admitted.addAndGet(fits ? 1 : 0);
                    together.awaitAdvanceInterruptibly(together.arrive());
                    return fits;
                });

        assertThat(pass.run()).isEqualTo(Outcome.PROGRESS);
        assertThat(threads).hasSize(IN_FLIGHT);
        assertThat(admitted).as("two in each of two rounds").hasValue(4);
    }

    @Test
    void concurrentStreamsShareTheRate() {
        ReencodePass pass = pass((_, _, _) -> true);
        long nowNanos = System.nanoTime();
        assertThat(Stream.of(1, 2, 3).map(bytes -> pass.waitNanos(bytes, nowNanos)))
                .containsExactly(0L, 1_000_000L, 3_000_000L);
    }

    private static ReencodePass pass(ReencodePass.Streams streams) {
        var outdated =
                new ChunkCount(
                        ChunkCoding.of(StorageClass.STANDARD),
                        14,
                        4,
                        false,
                        1,
                        1,
                        List.of(),
                        false);
        List<StreamId> ids =
                Stream.generate(() -> new StreamId(new UUID(1, 1))).limit(2 * IN_FLIGHT).toList();
        Map<String, Object> responses =
                Map.of(
                        "chunkPartitions",
                        1,
                        "chunkCounts",
                        new ChunkCountsResponse(List.of(outdated), false),
                        "streamsCodedAs",
                        new CodedStreamsResponse(ids, Bytes.EMPTY));
        var metadata =
                (Metadata)
                        Proxy.newProxyInstance(
                                Metadata.class.getClassLoader(),
                                new Class<?>[] {Metadata.class},
                                (_, method, _) -> responses.get(method.getName()));
        var empty =
                new Heartbeat(
                        DISK.id(),
                        DISK.location(),
                        DISK.endpoint(),
                        1_000,
                        0,
                        0,
                        0,
                        1,
                        "",
                        "test",
                        0,
                        "",
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        -1,
                        0,
                        0);
        return new ReencodePass(
                new ReencodePass.Sources(
                        new ReencodeLimits(0, 3_600_000, 0),
                        IN_FLIGHT,
                        metadata,
                        streams,
                        () -> new ClusterMap(1, List.of(DISK)),
                        () -> BackgroundThrottle.FULL,
                        Map.of(DISK.id(), empty)));
    }
}
