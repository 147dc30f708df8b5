package io.cyxcloud.placement.selection.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.selection.core.PlacementChoice.Chosen;
import io.cyxcloud.placement.selection.core.PlacementChoice.TooFewDisks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class PlacementTest {
    private final Random random = new Random(42);

    private ChunkId chunk() {
        return new ChunkId(
                new StreamId(new UUID(random.nextLong(), random.nextLong())), random.nextInt(9));
    }

    private static DiskInfo disk(int dc, int rack, int number, long capacity, DiskHealth health) {
        return new DiskInfo(
                new DiskId("dc%d-r%d-n%03d".formatted(dc, rack, number)),
                new DiskLocation("dc" + dc, "r" + rack),
                new DiskEndpoint("localhost", 9_000),
                capacity,
                health);
    }

    private static ClusterMap map(List<DiskInfo> disks) {
        return new ClusterMap(
                7, disks.stream().sorted((a, b) -> a.id().compareTo(b.id())).toList());
    }

    /** Returns 14 disks in datacenters of 4, 4, 3 and 3, with two racks each. */
    private static List<DiskInfo> fourteen(Set<Integer> down) {
        List<DiskInfo> disks = new ArrayList<>();
        for (int i = 0; i < 14; i++) {
            DiskHealth health = down.contains(i) ? DiskHealth.SUSPECTED : DiskHealth.HEALTHY;
            disks.add(disk(i % 4, (i / 4) % 2, i, 100, health));
        }
        return disks;
    }

    private static Chosen chosen(PlacementChoice choice) {
        assertThat(choice).isInstanceOf(Chosen.class);
        return (Chosen) choice;
    }

    @Test
    void usesAllDisksWhenClusterSizeEqualsShardCount() {
        Chosen all =
                chosen(
                        Placement.over(map(fourteen(Set.of())))
                                .choose(chunk(), StorageClass.STANDARD));
        assertThat(all.disks()).hasSize(14).doesNotHaveDuplicates();
        assertThat(all.alternates()).isEmpty();
        assertThat(all.mapEpoch()).isEqualTo(7);
    }

    @Test
    void unhealthyMembersFillLastSlots() {
        List<DiskInfo> disks = fourteen(Set.of(1, 2, 5));
        Chosen choice = chosen(Placement.over(map(disks)).choose(chunk(), StorageClass.STANDARD));
        assertThat(choice.disks()).hasSize(14).doesNotHaveDuplicates();
        assertThat(choice.disks().subList(0, 11)).allMatch(n -> n.health().acceptsShards());
        assertThat(choice.disks().subList(11, 14)).noneMatch(n -> n.health().acceptsShards());
    }

    @Test
    void reportsTooFewMembers() {
        List<DiskInfo> disks = fourteen(Set.of());
        disks.removeLast();
        assertThat(Placement.over(map(disks)).choose(chunk(), StorageClass.STANDARD))
                .isInstanceOf(TooFewDisks.class);
        assertThat(Placement.over(ClusterMap.EMPTY).choose(chunk(), StorageClass.COMPACT))
                .isInstanceOf(TooFewDisks.class);
    }

    @Test
    void respectsLimitsAndSpreadsAcrossRacks() {
        for (StorageClass rules : StorageClass.ALL) {
            for (int round = 0; round < 300; round++) {
                List<DiskInfo> disks = randomDisks();
                long datacenters = count(disks);
                int limit = rules.perDatacenterMax((int) datacenters);
                ChunkId chunk = chunk();
                Chosen choice = chosen(Placement.over(map(disks)).choose(chunk, rules));
                assertThat(Placement.over(map(disks)).choose(chunk, rules)).isEqualTo(choice);
                int total = rules.scheme().totalShards();
                assertThat(choice.disks()).hasSize(total).doesNotHaveDuplicates();
                assertThat(choice.disks()).doesNotContainAnyElementsOf(choice.alternates());
                perDatacenter(choice.disks())
                        .forEach((datacenter, inside) -> {
                            assertThat(inside.size()).isLessThanOrEqualTo(limit);
                            assertRacksEven(disks, datacenter, inside);
                        });
            }
        }
    }

    private static void assertRacksEven(
            List<DiskInfo> disks, String datacenter, List<DiskInfo> inside) {
        Map<String, Integer> used = new HashMap<>();
        inside.forEach(n -> used.merge(n.location().rack(), 1, Integer::sum));
        int most = used.values().stream().mapToInt(i -> i).max().orElseThrow();
        disks.stream()
                .filter(n -> n.location().datacenter().equals(datacenter))
                .collect(Collectors.groupingBy(n -> n.location().rack(), Collectors.counting()))
                .forEach((rack, size) ->
                        assertThat((long) used.getOrDefault(rack, 0))
                                .isGreaterThanOrEqualTo(Math.min(size, most - 1)));
    }

    private List<DiskInfo> randomDisks() {
        List<DiskInfo> disks = new ArrayList<>();
        int datacenters = 3 + random.nextInt(4);
        for (int dc = 0; dc < datacenters; dc++) {
            int size = 6 + random.nextInt(6);
            for (int i = 0; i < size; i++) {
                disks.add(
                        disk(
                                dc,
                                random.nextInt(4),
                                i,
                                50 + random.nextInt(200),
                                DiskHealth.HEALTHY));
            }
        }
        return disks;
    }

    /** Returns 5 datacenters with 4 racks of 3 disks each, in three capacities. */
    private static List<DiskInfo> weighted() {
        List<DiskInfo> disks = new ArrayList<>();
        for (int dc = 0; dc < 5; dc++) {
            for (int i = 0; i < 12; i++) {
                long capacity = List.of(100L, 150L, 200L).get(i / 4);
                disks.add(disk(dc, i % 4, i, capacity, DiskHealth.HEALTHY));
            }
        }
        return disks;
    }

    private static List<DiskInfo> datacenters(int... sizes) {
        List<DiskInfo> disks = new ArrayList<>();
        for (int dc = 0; dc < sizes.length; dc++) {
            for (int i = 0; i < sizes[dc]; i++) {
                disks.add(disk(dc, i % 2, i, 100, DiskHealth.HEALTHY));
            }
        }
        return disks;
    }

    @Test
    void aMapThatCannotHoldTheClassIsRejected() {
        Placement two = Placement.over(map(datacenters(10, 10)));
        assertThat(two.choose(chunk(), StorageClass.GEO))
                .isEqualTo(new TooFewDisks("GEO needs 3 datacenters, there are 2"));
        assertThat(chosen(two.choose(chunk(), StorageClass.STANDARD)).disks()).hasSize(14);
        assertThat(Placement.over(map(datacenters(10, 10, 1))).choose(chunk(), StorageClass.GEO))
                .as("4 and 4 and 1")
                .isInstanceOf(TooFewDisks.class);
    }

    @Test
    void placesRegionalClassOnlyWithinItsDatacenters() {
        ClusterMap map = map(datacenters(5, 5, 10, 10));
        StorageClass bound = StorageClass.COMPACT.within(List.of("dc1", "dc0"));
        for (int round = 0; round < 100; round++) {
            Chosen choice = chosen(Placement.over(map).choose(chunk(), bound));
            List<DiskInfo> all = new ArrayList<>(choice.disks());
            all.addAll(choice.alternates());
            assertThat(perDatacenter(all).keySet()).containsExactlyInAnyOrder("dc0", "dc1");
            assertThat(all).hasSize(10);
        }
        StorageClass large = StorageClass.STANDARD.within(List.of("dc0", "dc1"));
        String rejection =
                "STANDARD@dc0+dc1 needs 14 disks: the 10 members can hold only 10 shards of a"
                        + " chunk";
        assertThat(Placement.over(map).choose(chunk(), large))
                .isEqualTo(new TooFewDisks(rejection));
        assertThat(FaultTolerance.of(map, large).rejectionReason()).isEqualTo(rejection);
        assertThat(FaultTolerance.of(map, bound))
                .isEqualTo(new FaultTolerance(2, 2, 0, 0, 3, 5, ""));
    }

    @Test
    void computesFaultToleranceFromClusterMap() {
        assertThat(FaultTolerance.of(map(fourteen(Set.of())), StorageClass.STANDARD))
                .isEqualTo(new FaultTolerance(4, 4, 2, 1, 2, 4, ""));
        assertThat(FaultTolerance.of(map(datacenters(5, 5, 4)), StorageClass.STANDARD))
                .as("5/5/4 does not survive the loss of a datacenter")
                .isEqualTo(new FaultTolerance(4, 4, 1, 0, 3, 5, ""));
        assertThat(FaultTolerance.of(map(datacenters(4, 4, 4)), StorageClass.GEO))
                .isEqualTo(new FaultTolerance(4, 4, 2, 1, 2, 4, ""));
        assertThat(FaultTolerance.of(map(datacenters(10, 10)), StorageClass.GEO).rejectionReason())
                .contains("3 datacenters");
        assertThat(FaultTolerance.of(map(datacenters(9)), StorageClass.COMPACT))
                .isEqualTo(new FaultTolerance(2, 2, 0, 0, 3, 6, ""));
        assertThat(FaultTolerance.of(map(datacenters(3, 3, 3, 3, 3, 3)), StorageClass.LOCAL))
                .isEqualTo(new FaultTolerance(3, 3, 1, 1, 2, 3, ""));
        assertThat(FaultTolerance.of(map(datacenters(4, 4, 4, 4)), StorageClass.LOCAL))
                .as("not every pattern of four lost shards is recoverable")
                .isEqualTo(new FaultTolerance(3, 3, 1, 0, 2, 4, ""));
        assertThat(
                        FaultTolerance.of(map(datacenters(5, 5, 5)), StorageClass.LOCAL)
                                .rejectionReason())
                .isEqualTo(
                        "LOCAL needs 16 disks: the 15 members can hold only 15 shards of a chunk");
    }

    @Test
    void placementsNeverExceedComputedShardLimits() {
        for (int round = 0; round < 200; round++) {
            List<DiskInfo> disks = randomDisks();
            for (StorageClass rules : StorageClass.ALL) {
                FaultTolerance tolerance = FaultTolerance.of(map(disks), rules);
                Chosen choice = chosen(Placement.over(map(disks)).choose(chunk(), rules));
                perDatacenter(choice.disks())
                        .forEach((dc, inside) -> {
                            assertThat(inside.size())
                                    .isLessThanOrEqualTo(tolerance.datacenterShardsMax());
                            inside.stream()
                                    .collect(
                                            Collectors.groupingBy(
                                                    n -> n.location().rack(),
                                                    Collectors.counting()))
                                    .values()
                                    .forEach(count ->
                                            assertThat(count)
                                                    .isLessThanOrEqualTo(
                                                            tolerance.rackShardsMax()));
                        });
            }
        }
    }

    @Test
    void sharesAreWithinFivePercentOfCapacity() {
        List<DiskInfo> disks = weighted();
        Placement placement = Placement.over(map(disks));
        Map<DiskId, Integer> shards = new HashMap<>();
        int chunks = 100_000;
        for (int i = 0; i < chunks; i++) {
            chosen(placement.choose(chunk(), StorageClass.STANDARD))
                    .disks()
                    .forEach(disk -> shards.merge(disk.id(), 1, Integer::sum));
        }
        double capacity = disks.stream().mapToLong(DiskInfo::capacityBytes).sum();
        for (DiskInfo disk : disks) {
            double expected = chunks * 14.0 * disk.capacityBytes() / capacity;
            assertThat(shards.getOrDefault(disk.id(), 0) / expected)
                    .as(disk.toString())
                    .isBetween(0.95, 1.05);
        }
    }

    @Test
    void aNewDiskMovesItsShareAndLittleMore() {
        List<DiskInfo> before = weighted();
        List<DiskInfo> after = new ArrayList<>(before);
        after.add(disk(0, 1, 99, 150, DiskHealth.HEALTHY));
        Placement larger = Placement.over(map(after));
        Placement smaller = Placement.over(map(before));
        int moved = 0;
        int chunks = 5_000;
        for (int i = 0; i < chunks; i++) {
            ChunkId chunk = chunk();
            Set<DiskId> now = ids(larger.choose(chunk, StorageClass.STANDARD));
            now.removeAll(ids(smaller.choose(chunk, StorageClass.STANDARD)));
            moved += now.size();
        }
        double fraction = moved / (chunks * 14.0);
        assertThat(fraction).isBetween(0.8 / 61, 3.0 / 61);
    }

    private static Set<DiskId> ids(PlacementChoice choice) {
        Set<DiskId> ids = new HashSet<>();
        chosen(choice).disks().forEach(disk -> ids.add(disk.id()));
        return ids;
    }

    private static long count(List<DiskInfo> disks) {
        return disks.stream().map(n -> n.location().datacenter()).distinct().count();
    }

    private static Map<String, List<DiskInfo>> perDatacenter(List<DiskInfo> disks) {
        return disks.stream().collect(Collectors.groupingBy(n -> n.location().datacenter()));
    }
}
