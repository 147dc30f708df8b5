package io.cyxcloud.placement.chunk.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.ChunkShape;
import io.cyxcloud.testkit.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChunkTallyTest {
    private static final RedundancyScheme SCHEME = RedundancyScheme.RS_4_2;
    private static final ChunkShape SHAPE =
            new ChunkShape("COMPACT", SCHEME, 1, 1_000, 250, 0, List.of());
    private static final int QUORUM = SCHEME.writeQuorum();

    private final long seed = Seeds.next();
    private final ChunkTally tally = new ChunkTally();
    private ChunkLevels levels = new ChunkLevels(List.of());

    @Test
    void theWorstPlacedChunkDecidesWhatMayFail() {
        String machines = "aabbcca";
        levels =
                new ChunkLevels(
                        IntStream.range(0, machines.length())
                                .mapToObj(i ->
                                        new DiskInfo(
                                                disk(i),
                                                new DiskLocation(
                                                        "dc",
                                                        "r",
                                                        machines.substring(i, i + 1),
                                                        ""),
                                                new DiskEndpoint("h", 1),
                                                1,
                                                DiskHealth.HEALTHY))
                                .toList());
        assertThat(addWithLastShardOn(5)).containsExactly(0, 0, 1, 2);
        assertThat(addWithLastShardOn(6)).as("crowded machine").containsExactly(0, 0, 0, 2);
        assertThat(addWithLastShardOn(7)).as("unknown disk").containsExactly(0, 0, 0, 1);
        assertThat(addWithLastShardOn(5)).containsExactly(0, 0, 0, 1);
    }

    @Test
    void countsChunksByAvailableShards() {
        add(row(6, QUORUM, 6), UnavailableDisks.NONE);
        add(row(6, QUORUM, 6), UnavailableDisks.NONE);
        add(row(5, QUORUM, 6), UnavailableDisks.NONE);
        add(row(4, QUORUM, 6), UnavailableDisks.NONE);
        add(row(3, QUORUM, 6), UnavailableDisks.NONE);
        assertThat(tally.counts())
                .containsExactly(
                        count(6, 2, false, 2),
                        count(5, 1, false, 1),
                        count(4, 0, false, 1),
                        count(3, -1, false, 1));
    }

    @Test
    void inFlightShardsAreNotMissing() {
        add(row(5, QUORUM, 5), UnavailableDisks.NONE); // no event for the sixth shard yet
        add(row(2, 2, 2), UnavailableDisks.NONE); // before the quorum
        assertThat(tally.counts()).containsExactly(count(5, 1, true, 1), count(2, -1, true, 1));
    }

    @Test
    void unreportedShardsOfOverdueChunkAreMissing() {
        add(row(5, QUORUM, 5).withOverdue(true), UnavailableDisks.NONE);
        assertThat(tally.counts()).containsExactly(count(5, 1, false, 1));
    }

    @Test
    void shardsOfDisksThatAreDownDoNotCount() {
        add(row(6, QUORUM, 6), UnavailableDisks.down(Set.of(disk(0), disk(5))));
        assertThat(tally.counts()).containsExactly(count(4, 0, false, 1));
    }

    @Test
    void ignoresUnplacedAndReleasedChunks() {
        add(ChunkRow.EMPTY, UnavailableDisks.NONE);
        add(new ChunkRow(SHAPE, List.of(), 6, true, null, false), UnavailableDisks.NONE);
        assertThat(tally.counts()).isEmpty();
    }

    /** Each chunk appears in exactly one count, and the number of counts is bounded. */
    @Test
    void everyChunkIsCountedOnce() {
        Random random = new Random(seed);
        int chunks = 5_000;
        for (int i = 0; i < chunks; i++) {
            int reported = random.nextInt(7);
            int available = random.nextInt(reported + 1);
            add(
                    row(available, random.nextInt(7), reported).withOverdue(random.nextBoolean()),
                    UnavailableDisks.down(Set.of(disk(random.nextInt(9)))));
        }
        List<ChunkCount> counts = tally.counts();
        assertThat(counts.stream().mapToLong(ChunkCount::chunkCount).sum())
                .as("-Dseed=%d", seed)
                .isEqualTo(chunks);
        assertThat(counts).hasSizeLessThanOrEqualTo(2 * (SCHEME.totalShards() + 1));
        assertThat(counts)
                .allMatch(count -> count.dataBytes() == count.chunkCount() * SHAPE.lengthBytes())
                .allMatch(count ->
                        count.lossesSurvived()
                                == Math.max(-1, count.availableCount() - SCHEME.dataShards()));
    }

    /**
     * Returns a row in which the first argument's number of shards is stored and the other reported
     * shards are lost.
     */
    private static ChunkRow row(int available, int storedMax, int reported) {
        List<ShardHolder> holders = new ArrayList<>();
        for (int i = 0; i < reported; i++) {
            holders.add(
                    new ShardHolder(
                            i, disk(i), true, i < available ? ShardState.STORED : ShardState.GONE));
        }
        return new ChunkRow(SHAPE, holders, storedMax, false, null, false);
    }

    private List<Integer> addWithLastShardOn(int disk) {
        List<ShardHolder> holders = new ArrayList<>(row(5, QUORUM, 5).holders());
        holders.add(new ShardHolder(5, disk(disk), true, ShardState.STORED));
        add(new ChunkRow(SHAPE, holders, 6, false, null, false), UnavailableDisks.NONE);
        return tally.counts().getFirst().domainsSurvived();
    }

    private static DiskId disk(int number) {
        return new DiskId("n" + number);
    }

    private static ChunkCount count(int available, int survived, boolean settling, long chunks) {
        return new ChunkCount(
                ChunkTally.coding(SHAPE),
                available,
                survived,
                settling,
                chunks,
                1_000 * chunks,
                List.of(),
                false);
    }

    private void add(ChunkRow row, UnavailableDisks unavailable) {
        tally.add(row, levels.of(row, unavailable, false), 1);
    }
}
