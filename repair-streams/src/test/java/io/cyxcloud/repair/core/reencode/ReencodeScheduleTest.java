package io.cyxcloud.repair.core.reencode;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.placement.selection.core.StandardClass;
import io.cyxcloud.placement.selection.core.StoredSchemes;
import io.cyxcloud.repair.core.reencode.ReencodeSchedule.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests when re-encoding runs, how fast, and whether it fits. */
class ReencodeScheduleTest {
    private static final long AFTER_MS = 5_000;
    private static final long CAPACITY = 1_000_000;

    private final ReencodeSchedule schedule = new ReencodeSchedule(AFTER_MS);
    private long epoch;

    @Test
    void waitsUntilAllMembersHaveBeenUnchangedAndUp() {
        assertThat(schedule.observe(map(3, DiskHealth.HEALTHY), 0)).isTrue();
        assertThat(schedule.observe(map(4, DiskHealth.HEALTHY), 4_000)).isTrue();
        assertThat(schedule.isDue(8_999)).isFalse();
        assertThat(schedule.observe(map(4, DiskHealth.DEGRADED), 8_999)).isFalse();
        assertThat(schedule.isDue(9_000)).isTrue();

        assertThat(schedule.observe(map(4, DiskHealth.FAILED), 10_000)).isTrue();
        assertThat(schedule.isDue(99_000)).isFalse();
        assertThat(schedule.observe(map(4, DiskHealth.HEALTHY), 100_000)).isTrue();
        assertThat(schedule.isDue(104_999)).isFalse();
        assertThat(schedule.isDue(105_000)).isTrue();
    }

    @Test
    void stopsScanningUntilTheMembersChange() {
        var _ = schedule.observe(map(4, DiskHealth.HEALTHY), 0);
        int passCount = 0;
        long nowMs = 0;
        for (; nowMs < 7 * 86_400_000L; nowMs += 60_000) {
            if (schedule.isDue(nowMs)) {
                schedule.passEnded(Outcome.NOTHING_LEFT, nowMs);
                passCount++;
            }
        }
        assertThat(passCount).isEqualTo(4);
        var _ = schedule.observe(map(4, DiskHealth.FAILED), nowMs);
        var _ = schedule.observe(map(4, DiskHealth.HEALTHY), nowMs);
        assertThat(schedule.isDue(nowMs + AFTER_MS)).isFalse();
        var _ = schedule.observe(map(4, DiskHealth.OFFLINE), nowMs);
        assertThat(schedule.isDue(nowMs + AFTER_MS)).isTrue();
    }

    @Test
    void backsOffWhileBlocked() {
        var _ = schedule.observe(map(4, DiskHealth.HEALTHY), 0);
        for (int i = 0; i < 20; i++) {
            schedule.passEnded(Outcome.BLOCKED, AFTER_MS);
        }
        assertThat(schedule.isDue(AFTER_MS + 599_999)).isFalse();
        assertThat(schedule.isDue(AFTER_MS + 600_000)).isTrue();
    }

    @Test
    void foregroundLoadStretchesTheBudget() {
        var limits = new ReencodeLimits(0, 3_600_000, 0);
        assertThat(limits.allottedMs(500, 1)).isEqualTo(500);
        assertThat(limits.allottedMs(500, 0.25)).isEqualTo(2_000);
        assertThat(ReencodeLimits.DEFAULT.allottedMs(1_000_000_000, 1)).isEqualTo(900);
        assertThat(ReencodeLimits.DEFAULT.allottedMs(12_000_000_000L, 0.12)).isEqualTo(3_600_000);
    }

    @Test
    void leavesAReserveOnEveryWritableDisk() {
        ClusterMap map = map(4, DiskHealth.HEALTHY);
        StorageClass target = StandardClass.of(map); // k = 2
        Map<DiskId, Heartbeat> heartbeats = new HashMap<>();
        assertThat(ReencodeSpace.tightDisk(map, heartbeats, target, 0)).isPresent();
        for (DiskInfo disk : map.disks()) {
            long usedBytes = heartbeats.isEmpty() ? 970_000 : 0;
            heartbeats.put(
                    disk.id(),
                    new Heartbeat(
                            disk.id(),
                            disk.location(),
                            disk.endpoint(),
                            CAPACITY,
                            usedBytes,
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
                            usedBytes,
                            0,
                            0,
                            0,
                            -1,
                            0,
                            0));
        }

        assertThat(ReencodeSpace.tightDisk(map, heartbeats, target, 20_000)).isEmpty();
        assertThat(ReencodeSpace.tightDisk(map, heartbeats, target, 20_001))
                .contains(new DiskId("n0"));
        assertThat(ReencodeSpace.tightDisk(map(4, DiskHealth.DEGRADED), heartbeats, target, 20_001))
                .isEmpty();
    }

    @Test
    void countsEarlierSchemesOfStandardLeastRedundantFirst() {
        ClusterMap map = map(4, DiskHealth.HEALTHY);
        StorageClass single = StandardClass.of(map(1, DiskHealth.HEALTHY));
        StorageClass mirror = StandardClass.of(map(2, DiskHealth.HEALTHY));
        var belowQuorum =
                new ChunkCount(ChunkCoding.of(mirror), 1, 0, true, 1, 7, List.of(), false);

        StoredSchemes stored =
                StoredSchemes.of(
                        map,
                        List.of(
                                count(mirror, 10),
                                count(mirror, 20),
                                belowQuorum,
                                count(single, 300),
                                count(StandardClass.of(map), 4_000),
                                count(StorageClass.COMPACT, 50_000)));

        assertThat(stored.bytesLeft()).isEqualTo(330);
        assertThat(stored.outdated())
                .extracting(entry -> entry.coding().scheme())
                .containsExactly(single.scheme(), mirror.scheme());
    }

    private static ChunkCount count(StorageClass rules, long bytes) {
        return new ChunkCount(
                ChunkCoding.of(rules),
                rules.scheme().totalShards(),
                rules.scheme().parityShards(),
                false,
                1,
                bytes,
                List.of(),
                false);
    }

    private ClusterMap map(int diskCount, DiskHealth ofFirst) {
        List<DiskInfo> disks = new ArrayList<>();
        for (int i = 0; i < diskCount; i++) {
            disks.add(
                    new DiskInfo(
                            new DiskId("n" + i),
                            new DiskLocation("dc", "rack"),
                            new DiskEndpoint("localhost", 1 + i),
                            CAPACITY,
                            i == 0 ? ofFirst : DiskHealth.HEALTHY));
        }
        return new ClusterMap(++epoch, disks);
    }
}
