package io.cyxcloud.tools.audit.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.WrappedKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests the findings for a chunk location and a cluster map. */
class ChunkCheckTest {
    private static final ChunkId CHUNK = new ChunkId(new StreamId(new UUID(1, 2)), 0);
    private static final StreamUse USE =
            new StreamUse.OfPart(
                    "bucket",
                    new BucketId(new UUID(3, 4)),
                    "key",
                    new UploadId(new UUID(5, 6)),
                    1,
                    StreamManifest.uniform(
                            CHUNK.stream(),
                            10,
                            1,
                            10,
                            new WrappedKey("k", Bytes.EMPTY, Bytes.copyOf(new byte[8]))));

    /** Builds disks a0, a1, ..., b0, ..., where the letter is the datacenter. */
    private static ClusterMap map(int datacenters, int disksEach) {
        List<DiskInfo> disks = new ArrayList<>();
        for (int d = 0; d < datacenters; d++) {
            for (int n = 0; n < disksEach; n++) {
                String name = (char) ('a' + d) + "" + n;
                disks.add(
                        new DiskInfo(
                                new DiskId(name),
                                new DiskLocation(name.substring(0, 1), "r"),
                                new DiskEndpoint("h", 1 + n),
                                100,
                                DiskHealth.HEALTHY));
            }
        }
        disks.sort(Comparator.comparing(DiskInfo::id));
        return new ClusterMap(1, disks);
    }

    /** Builds a COMPACT chunk from its shards' disks in index order. "-" marks a missing shard. */
    private static ChunkLocation chunk(String... disks) {
        List<ShardLocation> shards = new ArrayList<>();
        List<Integer> missing = new ArrayList<>();
        for (int i = 0; i < disks.length; i++) {
            if (disks[i].equals("-")) {
                missing.add(i);
            } else {
                for (String copy : disks[i].split("\\+", 0)) {
                    shards.add(new ShardLocation(i, new DiskId(copy), true));
                }
            }
        }
        return new ChunkLocation(
                CHUNK,
                "COMPACT",
                StorageClass.COMPACT.scheme(),
                10,
                3,
                shards,
                new ChunkHealth(missing, disks.length - missing.size()));
    }

    private static List<FindingKind> kinds(ClusterMap map, ChunkLocation location) {
        return new ChunkCheck(map).check(USE, CHUNK, location).stream().map(Finding::kind).toList();
    }

    @Test
    void healthyChunkHasNoFindings() {
        assertThat(kinds(map(3, 2), chunk("a0", "a1", "b0", "b1", "c0", "c1"))).isEmpty();
    }

    @Test
    void aChunkWithoutAPlacementIsUnknown() {
        assertThat(new ChunkCheck(map(3, 2)).check(USE, CHUNK, null))
                .extracting(Finding::kind)
                .containsExactly(FindingKind.CHUNK_UNKNOWN);
    }

    @Test
    void classifiesMissingShardsByQuorum() {
        assertThat(kinds(map(3, 2), chunk("a0", "a1", "b0", "b1", "c0", "-")))
                .containsExactly(FindingKind.INCOMPLETE);
        assertThat(kinds(map(3, 2), chunk("a0", "a1", "b0", "b1", "-", "-")))
                .containsExactly(FindingKind.BELOW_QUORUM);
    }

    @Test
    void tooManyInADatacenterOrTwoOnADiskAreMisplaced() {
        assertThat(kinds(map(3, 3), chunk("a0", "a1", "a2", "b1", "c0", "c1")))
                .containsExactly(FindingKind.MISPLACED);
        assertThat(kinds(map(3, 3), chunk("a0", "a0", "b0", "b1", "c0", "c1")))
                .containsExactly(FindingKind.MISPLACED);
        assertThat(kinds(map(2, 4), chunk("a0", "a1", "a2", "a3", "b0", "b1")))
                .as("no limit with two datacenters")
                .isEmpty();
    }

    @Test
    void aSpareCopyIsCountedWhereItIsNeeded() {
        assertThat(kinds(map(3, 3), chunk("a0", "a1", "a2+b2", "b1", "c0", "c1"))).isEmpty();
    }

    @Test
    void reportsAnyCopyOutsideRegion() {
        List<ShardLocation> shards = chunk("a0", "a1", "b0", "b1", "b2+c0", "a2").shards();
        ChunkLocation bound =
                new ChunkLocation(
                        CHUNK,
                        "COMPACT",
                        StorageClass.COMPACT.scheme(),
                        10,
                        3,
                        shards,
                        new ChunkHealth(List.of(), 6),
                        List.of("a", "b"));
        assertThat(new ChunkCheck(map(3, 3)).check(USE, CHUNK, bound))
                .singleElement()
                .satisfies(found -> {
                    assertThat(found.kind()).isEqualTo(FindingKind.OUTSIDE_REGION);
                    assertThat(found.detail()).contains("c0 in c", "[a, b]");
                });
    }
}
