package io.cyxcloud.backup.purge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.backup.purge.core.RemnantReport;
import io.cyxcloud.events.chunk.HeldShard;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.MetadataResponse.RemnantsResponse;
import io.cyxcloud.placement.api.query.Remnant;
import io.cyxcloud.placement.api.query.RemnantKind;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.shardstore.reconcile.core.ShardPair;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LostWritesTest implements LostWrites.Disks {
    private static final ShardStat STAT = new ShardStat(1, Bytes.copyOf(new byte[32]));
    private static final ClusterMap MAP =
            new ClusterMap(
                    1,
                    List.of(
                            new DiskInfo(
                                    new DiskId("d1"),
                                    new DiskLocation("dc", "rack"),
                                    new DiskEndpoint("d1", 1),
                                    1,
                                    DiskHealth.HEALTHY)));

    private final Set<ShardId> onDisk = new LinkedHashSet<>();
    private final Set<ShardId> recorded = new HashSet<>();
    private final Set<StreamId> accounted = new HashSet<>();
    private final List<StreamId> abandoned = new ArrayList<>();
    private final Set<StreamId> committedBeforeFence = new HashSet<>();
    private boolean isForgotten;
    private boolean isDown;
    private int scanCount;
    private long nowNs;
    private final LostWrites lost = new LostWrites(this, () -> isForgotten, () -> nowNs);

    @Test
    void anUnreportedShardIsKeptAndAwaitedUntilItIsForgotten() throws Exception {
        IntStream.range(0, LostWrites.COMPARED_PER_POLL_MAX).forEach(_ -> recorded.add(store()));
        ShardId shard = store();
        assertThat(lost.search(MAP).orElseThrow()).contains("100,000 shards so far");
        assertThat(lost.search(MAP).orElseThrow()).contains("(1 of", "--forget lost-writes");
        nowNs += LostWrites.GRACE_NS;
        assertThat(lost.search(MAP)).isPresent();

        isForgotten = true;
        assertThat(lost.search(MAP)).isEmpty();
        assertThat(onDisk).hasSameSizeAs(recorded).doesNotContain(shard);
    }

    @Test
    void aDiskWithTheChecksumOfTheMetadataIsNotScanned() throws Exception {
        recorded.add(store());
        assertThat(lost.search(MAP)).isEmpty();
        assertThat(scanCount).isZero();
    }

    @Test
    void aScanEndsWhenTheChecksumsAgree() throws Exception {
        IntStream.range(0, 2 * LostWrites.COMPARED_PER_POLL_MAX)
                .forEach(_ -> recorded.add(store()));
        ShardId inFlight = store();
        assertThat(lost.search(MAP)).isPresent();
        recorded.add(inFlight);
        nowNs += LostWrites.CHECKSUM_INTERVAL_NS;
        assertThat(lost.search(MAP)).isEmpty();
    }

    @Test
    void forgettingSparesAWriteInFlightAndAMovedShard() throws Exception {
        isForgotten = true;
        ShardId inFlight = store();
        accounted.add(store().chunk().stream());
        assertThat(lost.search(MAP)).isPresent();

        recorded.add(inFlight);
        nowNs += LostWrites.GRACE_NS;
        assertThat(lost.search(MAP)).isEmpty();
        assertThat(onDisk).hasSize(2);
    }

    @Test
    void neitherAFailureNorAnUnreadMapEndsTheWait() throws Exception {
        store();
        assertThat(lost.search(new ClusterMap(0, List.of()))).isPresent();
        isDown = true;
        assertThatThrownBy(() -> lost.search(MAP)).hasMessage("down");
        isDown = false;
        assertThat(lost.search(MAP)).isPresent();
    }

    @Test
    void onlyFencedStreamsAreDeleted() throws Exception {
        isForgotten = true;
        StreamId killed = store().chunk().stream();
        ShardId thawed = store();
        committedBeforeFence.add(thawed.chunk().stream());
        lost.abandon(List.of(killed, thawed.chunk().stream()));
        assertThat(lost.search(MAP)).isPresent();
        assertThat(abandoned).isEmpty();

        nowNs += LostWrites.GRACE_NS;
        ShardId young = store();
        lost.abandon(List.of(killed, thawed.chunk().stream(), young.chunk().stream()));
        assertThat(lost.search(MAP)).isPresent();
        assertThat(abandoned).containsExactly(killed);
        assertThat(onDisk).containsExactly(thawed, young);
    }

    @Test
    void aFenceWaitsForTheCommitsOfEveryPartition() throws Exception {
        StreamId killed = store().chunk().stream();
        StreamId thawed = store().chunk().stream();
        List<Long> barrier = List.of(5L, 7L);
        var responses =
                List.of(
                                new RemnantsResponse(
                                        List.of(), Bytes.EMPTY, List.of(5L, 6L), List.of()),
                                new RemnantsResponse(
                                        List.of(), Bytes.EMPTY, barrier, List.of(thawed)))
                        .iterator();

        assertThat(
                        LiveDisks.unusedAfter(
                                barrier, List.of(killed, thawed), 1, _ -> responses.next()))
                .containsExactly(killed);
    }

    @Test
    void theWaitForReportedShardsNamesItsEnd() {
        var old = new Remnant(store().chunk().stream(), RemnantKind.UNPLACED, 1_000, List.of());
        assertThat(RemnantReport.describe(List.of(old), MAP))
                .contains("by 1970-01-01T00:00:01Z", "--forget lost-writes");
    }

    @Test
    void aReportOfCorruptionDoesNotHideAnUnplacedShard() {
        assertThat(LostWrites.isRecord(new HeldShard(store(), ShardState.GONE, false, 0)))
                .isFalse();
        assertThat(LostWrites.isRecord(new HeldShard(store(), ShardState.GONE, false, 1))).isTrue();
    }

    private ShardId store() {
        var shard = new ShardId(new ChunkId(new StreamId(new UUID(0, onDisk.size())), 0), 0);
        onDisk.add(shard);
        return shard;
    }

    @Override
    public Iterator<ShardPair> compare(DiskId disk) {
        scanCount++;
        return List.copyOf(onDisk).stream()
                .map(one ->
                        new ShardPair(
                                one,
                                STAT,
                                recorded.contains(one)
                                        ? new HeldShard(one, ShardState.STORED, false, 1)
                                        : null))
                .iterator();
    }

    @Override
    public boolean isUnrecorded(DiskId disk, ShardId shard) {
        if (isDown) {
            throw new IllegalStateException("down");
        }
        return onDisk.contains(shard) && !recorded.contains(shard);
    }

    @Override
    public boolean isAccounted(StreamId stream) {
        return accounted.contains(stream);
    }

    @Override
    public void delete(DiskId disk, ShardId shard) {
        onDisk.remove(shard);
    }

    @Override
    public void abandon(List<StreamId> streams) {
        abandoned.addAll(streams);
    }

    @Override
    public List<StreamId> fence(List<StreamId> streams) {
        return streams.stream().filter(one -> !committedBeforeFence.contains(one)).toList();
    }

    @Override
    public boolean checksumsAgree(DiskId disk) {
        return onDisk.equals(recorded);
    }
}
