package io.cyxcloud.placement.selection.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.cyxcloud.events.value.AdminState;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.testkit.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks STANDARD's schemes and their description against placements and exhaustive failures. */
class StandardClassTest {
    private static final long DISK_BYTES = 1L << 40;

    private final Random random = new Random(Seeds.next());

    private static DiskInfo disk(int machine, int disk, DiskLocation location, long capacityBytes) {
        return new DiskInfo(
                new DiskId("m" + machine + "-d" + disk),
                location,
                new DiskEndpoint("h", 1),
                capacityBytes,
                DiskHealth.HEALTHY);
    }

    private static List<DiskInfo> machines(int... diskCounts) {
        List<DiskInfo> disks = new ArrayList<>();
        for (int machine = 0; machine < diskCounts.length; machine++) {
            for (int disk = 0; disk < diskCounts[machine]; disk++) {
                disks.add(
                        disk(
                                machine,
                                disk,
                                new DiskLocation("dc", "r", "m" + machine, ""),
                                DISK_BYTES));
            }
        }
        return disks;
    }

    private static ClusterMap map(List<DiskInfo> disks) {
        return new ClusterMap(
                1, disks.stream().sorted(Comparator.comparing(DiskInfo::id)).toList());
    }

    private static String scheme(List<DiskInfo> disks) {
        return StandardClass.of(map(disks)).scheme().family().label();
    }

    private static DiskInfo with(DiskInfo node, DiskHealth health, @Nullable AdminState state) {
        return new DiskInfo(
                node.id(), node.location(), node.endpoint(), node.capacityBytes(), health, state);
    }

    @Test
    void choosesTheDocumentedSchemes() {
        assertThat(scheme(machines(1))).isEqualTo("RS(1,0)");
        assertThat(scheme(machines(2))).isEqualTo("RS(1,1)");
        assertThat(scheme(machines(3))).isEqualTo("RS(1,2)");
        assertThat(scheme(machines(4))).isEqualTo("RS(2,2)");
        assertThat(scheme(machines(8))).isEqualTo("RS(6,2)");
        assertThat(scheme(machines(13))).isEqualTo("RS(10,2)");
        assertThat(scheme(machines(1, 1))).isEqualTo("RS(1,1)");
        assertThat(scheme(machines(4, 1))).isEqualTo("RS(1,2)");
        assertThat(scheme(machines(4, 4))).isEqualTo("RS(4,4)");
        assertThat(scheme(machines(2, 2, 2))).isEqualTo("RS(3,3)");
        assertThat(scheme(machines(4, 4, 4))).isEqualTo("RS(7,5)");
        assertThat(scheme(machines(4, 4, 3, 3))).isEqualTo("RS(8,4)");
        assertThat(StandardClass.of(map(machines(14)))).isEqualTo(StorageClass.STANDARD);
        assertThat(StandardClass.of(map(machines(3, 3, 3, 3, 2)))).isEqualTo(StorageClass.STANDARD);
    }

    @Test
    void aSmallDiskDoesNotShrinkTheCluster() {
        List<DiskInfo> disks = machines(3);
        disks.add(disk(0, 3, disks.getFirst().location(), DISK_BYTES / 10));
        assertThat(scheme(disks)).isEqualTo("RS(1,2)");
        assertThat(Protection.of(map(disks)).usableBytes()).isGreaterThan(DISK_BYTES);
    }

    @Test
    void failedDisksCountAndDrainingOnesDoNot() {
        List<DiskInfo> disks = machines(4);
        disks.set(0, with(disks.getFirst(), DiskHealth.FAILED, null));
        assertThat(scheme(disks)).isEqualTo("RS(2,2)");
        disks.set(
                0,
                with(
                        disks.getFirst(),
                        DiskHealth.DRAINING,
                        new AdminState(AdminStateKind.DRAIN, 1, 0, 0)));
        assertThat(scheme(disks)).isEqualTo("RS(1,2)");
    }

    @Test
    void describesTheCluster() {
        assertThat(Protection.of(map(machines(2, 2, 2))).lines())
                .containsExactly("STANDARD is RS(3,3) on 6 disks of 3 machines: 3.0 TiB usable.");
        assertThat(Protection.of(ClusterMap.EMPTY).lines())
                .containsExactly("There are no disks yet.");
    }

    @Test
    void countsASharedFileSystemOnce() {
        DiskLocation shared = new DiskLocation("dc", "r", "m0", "fs");
        Protection protection =
                Protection.of(
                        map(
                                IntStream.range(0, 4)
                                        .mapToObj(i -> disk(0, i, shared, DISK_BYTES))
                                        .toList()));
        assertThat(protection.scheme()).isEqualTo("RS(2,2)");
        assertThat(protection.rawBytes()).isEqualTo(DISK_BYTES);
        assertThat(protection.usableBytes()).isCloseTo(DISK_BYTES / 2, within(10L));
        assertThat(protection.lines().getLast()).contains("fail together");
    }

    /** Every subset of the disks is a possible placement. None may be cheaper than the choice. */
    @Test
    void noSchemeThatSurvivesAMachineIsMoreEfficient() {
        for (int round = 0; round < 15; round++) {
            int size = 1 + random.nextInt(3);
            int[] counts =
                    random.ints(3 + random.nextInt(2), size, size + 2)
                            .limit(size == 3 ? 3 : 4)
                            .toArray();
            List<DiskInfo> disks = machines(counts);
            double best = 0;
            for (int subset = 1; subset < 1 << disks.size(); subset++) {
                int fullest = 0;
                int shift = 0;
                for (int count : counts) {
                    fullest =
                            Math.max(
                                    fullest,
                                    Integer.bitCount(subset >> shift & ((1 << count) - 1)));
                    shift += count;
                }
                int total = Integer.bitCount(subset);
                best = Math.max(best, (double) (total - fullest - 1) / total);
            }
            RedundancyScheme scheme = StandardClass.of(map(disks)).scheme();
            assertThat((double) scheme.dataShards() / scheme.totalShards())
                    .as(Arrays.toString(counts))
                    .isEqualTo(best);
        }
    }

    @Test
    void everyPlacementSurvivesWhatIsPromised() {
        for (int round = 0; round < 60; round++) {
            List<DiskInfo> disks = randomCluster();
            ClusterMap map = map(disks);
            StorageClass standard = StandardClass.of(map);
            RedundancyScheme scheme = standard.scheme();
            Protection protection = Protection.of(map);
            int machineCount = protection.of(FailureDomain.MACHINE).count();
            if (machineCount >= 2) {
                assertThat(protection.of(FailureDomain.MACHINE).dataSurvives())
                        .as("%s", map)
                        .isPositive();
            }
            for (Protection.Domains domains : protection.domains()) {
                FailureDomain kind = domains.kind();
                if (domains.count() >= 3
                        && (kind.compareTo(FailureDomain.MACHINE) >= 0
                                || !standard.equals(StorageClass.STANDARD))) {
                    assertThat(domains.dataSurvives()).as("%s of %s", kind, map).isPositive();
                    assertThat(domains.writesSurvive()).as("%s of %s", kind, map).isPositive();
                }
                List<DiskInfo> placed = choose(map, standard).disks();
                assertThat(placed).doesNotHaveDuplicates().hasSize(scheme.totalShards());
                long lost =
                        placed.stream()
                                .collect(Collectors.groupingBy(kind::nameOf, Collectors.counting()))
                                .values()
                                .stream()
                                .sorted(Comparator.reverseOrder())
                                .limit(domains.dataSurvives())
                                .mapToLong(count -> count)
                                .sum();
                assertThat(lost)
                        .as("%s of %s", kind, map)
                        .isLessThanOrEqualTo(scheme.parityShards());

                List<String> names =
                        new ArrayList<>(disks.stream().map(kind::nameOf).distinct().toList());
                Collections.shuffle(names, random);
                List<String> down = names.subList(0, domains.writesSurvive());
                ClusterMap degraded =
                        map(
                                disks.stream()
                                        .map(n ->
                                                down.contains(kind.nameOf(n))
                                                        ? with(n, DiskHealth.FAILED, null)
                                                        : n)
                                        .toList());
                assertThat(StandardClass.of(degraded)).isEqualTo(standard);
                assertThat(storable(choose(degraded, standard)))
                        .as("%s without %s", map, down)
                        .isGreaterThanOrEqualTo(scheme.writeQuorum());
            }
        }
    }

    private List<DiskInfo> randomCluster() {
        List<DiskInfo> disks = new ArrayList<>();
        int datacenters = random.nextBoolean() ? 1 : 1 + random.nextInt(4);
        int racks = random.nextBoolean() ? 1 : 1 + random.nextInt(3);
        for (int machine = 1 + random.nextInt(7); machine > 0; machine--) {
            var location =
                    new DiskLocation(
                            "dc" + random.nextInt(datacenters),
                            "r" + random.nextInt(racks),
                            "m" + machine,
                            "");
            for (int disk = 1 + random.nextInt(6); disk > 0; disk--) {
                disks.add(disk(machine, disk, location, DISK_BYTES * (1 + random.nextInt(8))));
            }
        }
        return disks;
    }

    private PlacementChoice.Chosen choose(ClusterMap map, StorageClass storageClass) {
        ChunkId chunk =
                new ChunkId(new StreamId(new UUID(random.nextLong(), random.nextLong())), 0);
        return (PlacementChoice.Chosen) Placement.over(map).choose(chunk, storageClass);
    }

    /**
     * Returns the shards that a writer can store: on any accepting disk, within the machine limit.
     */
    private static long storable(PlacementChoice.Chosen chosen) {
        return Stream.concat(chosen.disks().stream(), chosen.alternates().stream())
                .filter(node -> node.health().acceptsShards())
                .collect(
                        Collectors.groupingBy(FailureDomain.MACHINE::nameOf, Collectors.counting()))
                .values()
                .stream()
                .mapToLong(count -> Math.min(count, chosen.limits().machine()))
                .sum();
    }
}
