package io.cyxcloud.tools.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.HeldShard;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.tools.audit.core.Finding;
import io.cyxcloud.tools.audit.core.FindingKind;
import io.cyxcloud.tools.audit.core.StreamUse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the recheck of an earlier finding against the current cluster state. */
class FindingRecheckerTest {
    private static final ChunkId CHUNK = new ChunkId(new StreamId(new UUID(1, 2)), 0);
    private static final int SHARDS = StorageClass.COMPACT.scheme().totalShards();
    private static final int SIZE = 3;
    private static final ShardStat STAT = new ShardStat(SIZE, Bytes.copyOf(new byte[32]));
    private static final DiskId DISK = disk(0);

    private static DiskId disk(int index) {
        return new DiskId("n" + index);
    }

    private static StreamUse use(int part) {
        return new StreamUse.OfPart(
                "bucket",
                new BucketId(new UUID(3, 4)),
                "key",
                new UploadId(new UUID(5, 6)),
                part,
                StreamManifest.uniform(
                        CHUNK.stream(),
                        10,
                        1,
                        10,
                        new WrappedKey("k", Bytes.EMPTY, Bytes.copyOf(new byte[8]))));
    }

    /** Shard i of the chunk is on disk i, with two disks per datacenter. */
    private static final class FakeSources implements FindingRechecker.Sources {
        final Set<Integer> lost = new HashSet<>();
        final Set<StreamUse> deleted = new HashSet<>();
        boolean placed = true;
        @Nullable ShardState inIndex = ShardState.STORED;
        boolean onDisk = true;
        boolean intact = true;

        @Override
        public boolean isNeeded(StreamUse use) {
            return !deleted.contains(use);
        }

        @Override
        public Optional<ChunkLocation> chunk(ChunkId chunk) {
            if (!placed) {
                return Optional.empty();
            }
            List<ShardLocation> shards =
                    IntStream.range(0, SHARDS)
                            .filter(index -> !lost.contains(index))
                            .mapToObj(index -> new ShardLocation(index, disk(index), true))
                            .toList();
            return Optional.of(
                    new ChunkLocation(
                            chunk,
                            "COMPACT",
                            StorageClass.COMPACT.scheme(),
                            10,
                            SIZE,
                            shards,
                            new ChunkHealth(
                                    lost.stream().sorted().toList(), SHARDS - lost.size())));
        }

        @Override
        public Optional<HeldShard> held(DiskId disk, ShardId shard) {
            return Optional.ofNullable(inIndex)
                    .map(state -> new HeldShard(shard, state, false, SIZE));
        }

        @Override
        public Optional<ShardStat> stat(DiskId disk, ShardId shard) {
            return onDisk ? Optional.of(STAT) : Optional.empty();
        }

        @Override
        public boolean isIntact(DiskId disk, ShardId shard) {
            return intact;
        }

        @Override
        public ClusterMap map() {
            List<DiskInfo> disks = new ArrayList<>();
            for (int i = 0; i < SHARDS; i++) {
                disks.add(
                        new DiskInfo(
                                disk(i),
                                new DiskLocation("dc" + i / 2, "r"),
                                new DiskEndpoint("h", 1 + i),
                                100,
                                DiskHealth.HEALTHY));
            }
            return new ClusterMap(1, disks);
        }

        List<FindingKind> recheck(FindingKind found, @Nullable StreamUse use) {
            boolean ofShard = found.name().startsWith("SHARD");
            return new FindingRechecker(this)
                            .recheck(
                                    new Finding(
                                            found,
                                            use,
                                            CHUNK,
                                            ofShard ? 0 : -1,
                                            ofShard ? DISK : null,
                                            ""))
                            .stream()
                            .map(Finding::kind)
                            .toList();
        }
    }

    @Test
    void dropsResolvedFindings() {
        for (FindingKind kind : FindingKind.values()) {
            if (kind != FindingKind.SHARD_CORRUPT && kind != FindingKind.DISK_UNRESPONSIVE) {
                assertThat(new FakeSources().recheck(kind, use(1))).as(kind.name()).isEmpty();
                assertThat(new FakeSources().recheck(kind, null)).as(kind.name()).isEmpty();
            }
        }
    }

    @Test
    void keepsUnresponsiveDiskFindingAfterRecovery() {
        Finding unresponsive = Finding.ofDisk(DISK, "no response");
        assertThat(new FindingRechecker(new FakeSources()).recheck(unresponsive))
                .containsExactly(unresponsive);
    }

    @Test
    void reportsCurrentStateOfDegradedChunk() {
        FakeSources sources = new FakeSources();
        sources.lost.addAll(List.of(0, 1));
        for (FindingKind before :
                List.of(FindingKind.INCOMPLETE, FindingKind.MISPLACED, FindingKind.CHUNK_UNKNOWN)) {
            assertThat(sources.recheck(before, use(1))).containsExactly(FindingKind.BELOW_QUORUM);
        }
        sources.placed = false;
        assertThat(sources.recheck(FindingKind.INCOMPLETE, use(1)))
                .containsExactly(FindingKind.CHUNK_UNKNOWN);
        sources.deleted.add(use(1));
        assertThat(sources.recheck(FindingKind.INCOMPLETE, use(1))).isEmpty();
    }

    @Test
    void shardRecordedAsLostBecomesIncompleteChunk() {
        FakeSources sources = new FakeSources();
        sources.lost.add(0);
        sources.inIndex = ShardState.GONE;
        sources.onDisk = false;
        assertThat(sources.recheck(FindingKind.SHARD_ABSENT, use(1)))
                .containsExactly(FindingKind.INCOMPLETE);
        assertThat(sources.recheck(FindingKind.SHARD_ABSENT, null))
                .containsExactly(FindingKind.INCOMPLETE);
    }

    @Test
    void ignoresOtherLostShardsOfUnreferencedChunk() {
        FakeSources sources = new FakeSources();
        sources.lost.add(1);
        assertThat(sources.recheck(FindingKind.SHARD_UNCOUNTED, null)).isEmpty();
    }

    @Test
    void ignoresCopyAlreadyRecordedAsCorrupt() {
        FakeSources sources = new FakeSources();
        sources.inIndex = ShardState.GONE;
        assertThat(sources.recheck(FindingKind.SHARD_UNCOUNTED, null))
                .containsExactly(FindingKind.SHARD_UNCOUNTED);
        sources.intact = false;
        assertThat(sources.recheck(FindingKind.SHARD_UNCOUNTED, null)).isEmpty();
        sources.lost.add(0); // a chunk location omits shards that are gone
        assertThat(sources.recheck(FindingKind.SHARD_UNCOUNTED, use(1)))
                .as("a corrupt copy does not count")
                .containsExactly(FindingKind.INCOMPLETE);
        sources.inIndex = ShardState.NOT_SEEN;
        for (StreamUse use : Arrays.asList(null, use(1))) {
            assertThat(sources.recheck(FindingKind.SHARD_UNCOUNTED, use))
                    .as("it was never recorded as corrupt")
                    .containsExactly(FindingKind.SHARD_UNCOUNTED);
        }
    }

    @Test
    void checksReferencedShardsWithoutDiskIndex() {
        FakeSources sources = new FakeSources();
        sources.onDisk = false;
        sources.inIndex = null; // the chunk row expects the shard, but the index has lost it
        assertThat(sources.recheck(FindingKind.SHARD_ABSENT, use(1)))
                .containsExactly(FindingKind.SHARD_ABSENT);
        assertThat(sources.recheck(FindingKind.SHARD_ABSENT, null)).isEmpty();
    }

    @Test
    void sharedStreamIsTrackedPerUseAndReportedOnce() {
        Findings scanned = Findings.perUse();
        Findings reported = Findings.perSubject();
        for (StreamUse use : List.of(use(1), use(2), use(2))) {
            Finding finding = new Finding(FindingKind.INCOMPLETE, use, CHUNK, -1, null, "");
            scanned.add(finding);
            reported.add(finding);
        }
        assertThat(scanned.all()).extracting(Finding::use).containsExactly(use(1), use(2));
        assertThat(reported.count()).isEqualTo(1);
    }
}
