package io.cyxcloud.placement.membership.core;

import static io.cyxcloud.placement.membership.core.MembershipLimits.DRAIN_MS_MIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.disk.DiskEvent;
import io.cyxcloud.events.disk.DiskEvent.DiskDraining;
import io.cyxcloud.events.disk.DiskEvent.DiskFailed;
import io.cyxcloud.events.disk.DiskEvent.DiskJoined;
import io.cyxcloud.events.disk.DiskEvent.DiskOffline;
import io.cyxcloud.events.disk.DiskEvent.DiskRemoved;
import io.cyxcloud.events.disk.DiskEvent.DiskReturned;
import io.cyxcloud.events.disk.DiskEvent.DiskSuspected;
import io.cyxcloud.events.disk.DiskEvent.DrainCancelled;
import io.cyxcloud.events.disk.DiskEvent.MaintenanceEnded;
import io.cyxcloud.events.disk.DiskEvent.MaintenanceStarted;
import io.cyxcloud.events.disk.DiskEvent.RebalancePaused;
import io.cyxcloud.events.disk.DiskEvent.RebalanceResumed;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.disk.MembershipCommand.AdminCommand;
import io.cyxcloud.events.disk.MembershipCommand.CancelDrain;
import io.cyxcloud.events.disk.MembershipCommand.DrainDisk;
import io.cyxcloud.events.disk.MembershipCommand.EndMaintenance;
import io.cyxcloud.events.disk.MembershipCommand.PauseRebalance;
import io.cyxcloud.events.disk.MembershipCommand.RemoveDisk;
import io.cyxcloud.events.disk.MembershipCommand.ReplaceDisk;
import io.cyxcloud.events.disk.MembershipCommand.ReportDrainProgress;
import io.cyxcloud.events.disk.MembershipCommand.ResumeRebalance;
import io.cyxcloud.events.disk.MembershipCommand.RetireDisk;
import io.cyxcloud.events.disk.MembershipCommand.StartMaintenance;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.runtime.core.Decision;
import io.cyxcloud.placement.selection.core.StandardClass;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the events and rejections that admin commands produce. */
class AdminCommandDeciderTest {
    private static final int PARTITIONS = 2;
    private static final long CAPACITY = 1L << 40;
    private static final DiskId N0 = disk(0);

    private final Map<DiskId, Long> used = new HashMap<>();
    private final Set<DiskId> silent = new HashSet<>();
    private MembershipDecider membership =
            new MembershipDecider(ClusterMap.EMPTY, MembershipLimits.DEFAULT, PARTITIONS);
    private int disks;
    private long nowMs = 1_000_000;

    @BeforeEach
    void seventeenDisksInFourDatacenters() {
        disks = 17;
        var _ = advance(3_000);
    }

    private static DiskId disk(int number) {
        return new DiskId("n" + number);
    }

    /** Advances time. Disks that are not silent send a heartbeat once per second. */
    private List<DiskEvent> advance(long ms) {
        List<DiskEvent> events = new ArrayList<>();
        for (long endMs = nowMs + ms; nowMs < endMs; nowMs += 500) {
            for (int i = 0; i < disks && nowMs % 1_000 == 0; i++) {
                if (!silent.contains(disk(i))) {
                    events.addAll(membership.onHeartbeat(heartbeat(i), nowMs));
                }
            }
            events.addAll(membership.tick(nowMs));
        }
        return events;
    }

    private Heartbeat heartbeat(int number) {
        return new Heartbeat(
                disk(number),
                new DiskLocation("dc" + number % 4, "r" + number % 8),
                new DiskEndpoint("localhost", 9000 + number),
                CAPACITY,
                used.getOrDefault(disk(number), 0L),
                0,
                5,
                1,
                "",
                "test",
                0,
                "",
                0,
                0,
                0,
                0,
                used.getOrDefault(disk(number), 0L),
                0,
                0,
                0,
                -1,
                0,
                0);
    }

    private static CommandId id() {
        return new CommandId(UUID.randomUUID());
    }

    private Decision<DiskEvent, String> submit(AdminCommand submit) {
        return membership.onAdminCommand(submit, nowMs);
    }

    private Decision<DiskEvent, String> drain(DiskId disk, String... unusedClasses) {
        return submit(new DrainDisk(id(), disk, List.of(unusedClasses), nowMs));
    }

    private Decision<DiskEvent, String> maintain(DiskId disk, long forMs) {
        return submit(new StartMaintenance(id(), disk, forMs, nowMs));
    }

    @Test
    void aRetiredDiskIsRemovedAtOnce() {
        assertThat(submit(new RetireDisk(id(), N0, null, nowMs)).reply()).isEmpty();
        assertThat(health(N0)).isEqualTo(DiskHealth.OFFLINE);
        assertThat(submit(new RetireDisk(id(), N0, null, nowMs))).isEqualTo(Decision.reply(""));
    }

    @Test
    void aDrainedDiskIsRetiredOnlyWhenItHasStopped() {
        var _ = drain(N0);
        var _ = advance(DRAIN_MS_MIN);
        reportShardCount(N0, 0, membership.map().epoch());
        reportShardCount(N0, 0, membership.map().epoch());
        assertThat(advance(1_000)).hasExactlyElementsOfTypes(DiskOffline.class);
        assertRejected(submit(new RetireDisk(id(), N0, null, nowMs)), "still running");
        assertThat(advance(2_000)).isEmpty();
        silent.add(N0);
        var _ = advance(6_000);
        assertAccepted(submit(new RetireDisk(id(), N0, null, nowMs)), new DiskRemoved(N0, nowMs));
    }

    @Test
    void aRetiredDiskCountsUntilItsSuccessorJoins() {
        silent.add(N0);
        assertThat(submit(new RetireDisk(id(), N0, disk(17), nowMs)).reply()).isEmpty();
        assertThat(submit(new RetireDisk(id(), N0, disk(17), nowMs))).isEqualTo(Decision.reply(""));
        assertThat(health(N0)).isEqualTo(DiskHealth.FAILED);
        ClusterMap map = membership.map();
        assertThat(StandardClass.members(map)).hasSize(17);
        disks++;
        for (DiskEvent event : advance(1_000)) {
            map = DiskFold.apply(map, event);
            assertThat(StandardClass.members(map)).hasSize(17);
        }
        assertThat(health(N0)).isEqualTo(DiskHealth.OFFLINE);
    }

    private DiskHealth health(DiskId disk) {
        return membership.map().disk(disk).map(DiskInfo::health).orElseThrow();
    }

    /** Reports the same shard count from every partition at the given epoch. */
    private void reportShardCount(DiskId disk, long shards, long epoch) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            membership.onReport(
                    new ReportDrainProgress(disk, partition, epoch, shards, shards * 100, nowMs),
                    nowMs);
        }
    }

    private void assertAccepted(Decision<DiskEvent, String> decision, DiskEvent... events) {
        assertThat(decision).isEqualTo(new Decision<>(List.of(events), ""));
    }

    private static void assertRejected(Decision<DiskEvent, String> decision, String... fragments) {
        assertThat(decision.events()).isEmpty();
        assertThat(decision.reply()).contains(fragments);
    }

    @Test
    void drainWaitsForNewPartitions() {
        assertAccepted(drain(N0), new DiskDraining(N0, nowMs));
        assertThat(advance(DRAIN_MS_MIN)).isEmpty();
        membership.onGrowth(2 * PARTITIONS);
        reportShardCount(N0, 0, membership.map().epoch());
        reportShardCount(N0, 0, membership.map().epoch());
        assertThat(advance(1_000)).isEmpty();
    }

    @Test
    void drainCompletesAfterTwoEmptyScansPerPartition() {
        assertAccepted(drain(N0), new DiskDraining(N0, nowMs));
        assertThat(health(N0)).isEqualTo(DiskHealth.DRAINING);
        assertAccepted(drain(N0)); // Already draining.
        long epoch = membership.map().epoch();
        reportShardCount(N0, 0, epoch);
        reportShardCount(N0, 0, epoch);
        assertThat(advance(DRAIN_MS_MIN)).as("writers may not have seen the drain yet").isEmpty();
        reportShardCount(N0, 0, epoch - 1);
        reportShardCount(N0, 0, epoch - 1);
        assertThat(advance(1_000)).as("counts from an older epoch").isEmpty();
        reportShardCount(N0, 0, epoch);
        reportShardCount(N0, 3, epoch);
        reportShardCount(N0, 0, epoch);
        assertThat(advance(1_000)).as("not twice in a row").isEmpty();
        reportShardCount(N0, 0, epoch);
        assertThat(advance(500)).singleElement().isInstanceOf(DiskOffline.class);
        silent.add(N0);
        assertThat(advance(30_000)).as("powered off").isEmpty();
        assertThat(health(N0)).isEqualTo(DiskHealth.OFFLINE);
    }

    @Test
    void discardsCountsWhenAnotherDiskFails() {
        var _ = drain(N0);
        var _ = advance(DRAIN_MS_MIN);
        long before = membership.map().epoch();
        reportShardCount(N0, 0, before);
        silent.add(disk(1));
        assertThat(advance(10_000))
                .hasExactlyElementsOfTypes(DiskSuspected.class, DiskFailed.class);
        reportShardCount(N0, 0, before);
        reportShardCount(N0, 0, before);
        assertThat(advance(500)).as("counts that relied on the failed disk's copies").isEmpty();
        reportShardCount(N0, 0, membership.map().epoch());
        assertThat(advance(500)).as("once").isEmpty();
        reportShardCount(N0, 0, membership.map().epoch());
        assertThat(advance(500)).singleElement().isInstanceOf(DiskOffline.class);
    }

    @Test
    void drainDoesNotCompleteWhileAnotherDiskIsSuspected() {
        var _ = drain(N0);
        var _ = advance(DRAIN_MS_MIN);
        silent.add(disk(1));
        assertThat(advance(5_000)).hasExactlyElementsOfTypes(DiskSuspected.class);
        reportShardCount(N0, 0, membership.map().epoch());
        reportShardCount(N0, 0, membership.map().epoch());
        assertThat(advance(500)).isEmpty();
        silent.clear();
        assertThat(advance(1_000)).hasExactlyElementsOfTypes(DiskReturned.class, DiskOffline.class);
    }

    @Test
    void ignoresEarlyCountsThatArriveLate() {
        var _ = drain(N0);
        long earlyMs = nowMs;
        long epoch = membership.map().epoch();
        var _ = advance(2 * DRAIN_MS_MIN);
        for (int i = 0; i < 2 * PARTITIONS; i++) {
            membership.onReport(
                    new ReportDrainProgress(N0, i % PARTITIONS, epoch, 0, 0, earlyMs + i), nowMs);
        }
        assertThat(advance(500)).isEmpty();
    }

    @Test
    void drainSurvivesDiskFailureAndReturn() {
        assertAccepted(drain(N0), new DiskDraining(N0, nowMs));
        silent.add(N0);
        assertThat(advance(10_000))
                .hasExactlyElementsOfTypes(DiskSuspected.class, DiskFailed.class);
        silent.clear();
        assertThat(advance(1_000)).singleElement().isInstanceOf(DiskReturned.class);
        assertThat(health(N0)).isEqualTo(DiskHealth.DRAINING);
    }

    @Test
    void cancelsDrainOfDrainingOrLiveOfflineDisk() {
        var _ = drain(N0);
        assertAccepted(submit(new CancelDrain(id(), N0, nowMs)), new DrainCancelled(N0, nowMs));
        assertThat(health(N0)).isEqualTo(DiskHealth.HEALTHY);
        assertRejected(submit(new CancelDrain(id(), N0, nowMs)), "not draining");

        takeOffline(N0);
        silent.add(N0);
        var _ = advance(5_000);
        assertRejected(submit(new CancelDrain(id(), N0, nowMs)), "start it first");
        silent.clear();
        var _ = advance(1_000);
        assertAccepted(submit(new CancelDrain(id(), N0, nowMs)), new DrainCancelled(N0, nowMs));
        assertThat(health(N0)).isEqualTo(DiskHealth.HEALTHY);
    }

    private void takeOffline(DiskId disk) {
        var _ = drain(disk);
        var _ = advance(DRAIN_MS_MIN);
        reportShardCount(disk, 0, membership.map().epoch());
        reportShardCount(disk, 0, membership.map().epoch());
        assertThat(advance(500)).singleElement().isInstanceOf(DiskOffline.class);
    }

    @Test
    void aDrainIsRejectedWhenTheOthersCannotHoldTheShards() {
        var _ = drain(disk(0));
        assertRejected(drain(disk(1)), "LOCAL needs 16 disks", "Add a disk", "--unused LOCAL");
        var _ = drain(disk(1), "LOCAL");
        var _ = drain(disk(2), "LOCAL");
        assertAccepted(drain(disk(3), "LOCAL"), new DiskDraining(disk(3), nowMs));
        assertRejected(drain(disk(4), "GOLD"), "GOLD", "COMPACT");
    }

    @Test
    void aDrainMayShrinkStandardWhileTheDataFits() {
        membership = new MembershipDecider(ClusterMap.EMPTY, MembershipLimits.DEFAULT, PARTITIONS);
        disks = 4; // RS(2,2) holds two disks' worth of data, and RS(1,2) on three disks one.
        for (int i = 0; i < disks; i++) {
            used.put(disk(i), CAPACITY / 2);
        }
        var _ = advance(3_000);
        assertRejected(drain(N0), "STANDARD becomes RS(1,2)", "Add a disk or delete data");
        used.replaceAll((_, _) -> CAPACITY * 2 / 5);
        var _ = advance(1_000);
        for (int i = 0; i < 3; i++) {
            assertAccepted(drain(disk(i)), new DiskDraining(disk(i), nowMs));
        }
        assertRejected(drain(disk(3)), "the last disk");
    }

    @Test
    void aDrainIsRejectedWhenTheOthersAreFull() {
        for (int i = 0; i < disks; i++) {
            used.put(disk(i), CAPACITY * 85 / 100);
        }
        var _ = advance(1_000);
        assertRejected(drain(N0), "n0 holds", "the remaining disks can accept only", "Add a disk");
        used.put(N0, CAPACITY / 100);
        var _ = advance(1_000);
        assertThat(drain(N0).reply()).isEmpty();
    }

    @Test
    void concurrentDrainsDoNotShareFreeCapacity() {
        for (int i = 0; i < disks; i++) {
            used.put(disk(i), CAPACITY * (i < 2 ? 40 : 86) / 100);
        }
        var _ = advance(1_000);
        assertThat(drain(N0).reply()).isEmpty();
        assertRejected(drain(disk(1), "LOCAL"), "n1 holds", "the remaining disks can accept only");
        var _ = submit(new CancelDrain(id(), N0, nowMs));
        assertThat(drain(disk(1), "LOCAL").reply()).isEmpty();
    }

    @Test
    void pausesAndResumesRebalancing() {
        assertAccepted(submit(new PauseRebalance(id(), nowMs)), new RebalancePaused(nowMs));
        assertThat(membership.map().rebalancePaused()).isTrue();
        assertAccepted(submit(new PauseRebalance(id(), nowMs)));
        var _ = drain(N0);
        assertThat(membership.map().rebalancePaused()).as("whatever else changes").isTrue();
        assertAccepted(submit(new ResumeRebalance(id(), nowMs)), new RebalanceResumed(nowMs));
        assertThat(membership.map().rebalancePaused()).isFalse();
        assertAccepted(submit(new ResumeRebalance(id(), nowMs)));
    }

    @Test
    void rejectsDrainOfUnknownOrUnresponsiveDisk() {
        assertRejected(drain(disk(99)), "no disk n99", "machine --disks");
        silent.add(N0);
        var _ = advance(10_000);
        assertRejected(drain(N0), "is not responding", "machine remove n0");
    }

    @Test
    void diskDoesNotFailDuringMaintenanceWindow() {
        assertAccepted(maintain(N0, 60_000), new MaintenanceStarted(N0, nowMs + 60_000, nowMs));
        assertThat(health(N0)).isEqualTo(DiskHealth.MAINTENANCE);
        assertThat(health(N0).acceptsShards()).isFalse();
        assertRejected(drain(N0), "in maintenance", "--end");
        silent.add(N0);
        assertThat(advance(59_000)).singleElement().isInstanceOf(DiskSuspected.class);
        assertThat(health(N0).shardsAvailable()).isTrue();
        assertThat(health(N0).isResponsive()).isFalse();
        assertThat(advance(2_000))
                .hasExactlyElementsOfTypes(MaintenanceEnded.class, DiskFailed.class);
    }

    @Test
    void aDiskThatReturnsIsInMaintenanceUntilItEnds() {
        var _ = maintain(N0, 60_000);
        silent.add(N0);
        var _ = advance(10_000);
        silent.clear();
        var _ = advance(1_000);
        assertThat(health(N0)).isEqualTo(DiskHealth.MAINTENANCE);
        assertAccepted(
                submit(new EndMaintenance(id(), N0, nowMs)), new MaintenanceEnded(N0, nowMs));
        assertThat(health(N0)).isEqualTo(DiskHealth.HEALTHY);
        assertRejected(submit(new EndMaintenance(id(), N0, nowMs)), "not in maintenance");
    }

    @Test
    void disksInMaintenanceDoNotCountTowardsMassSilence() {
        var _ = maintain(disk(0), 600_000);
        var _ = maintain(disk(1), 600_000);
        silent.addAll(Set.of(disk(0), disk(1), disk(2), disk(3), disk(4), disk(5)));
        assertThat(advance(12_000).stream().filter(DiskFailed.class::isInstance)).hasSize(4);
    }

    @Test
    void limitsDisksInMaintenanceToSmallestParity() {
        assertThat(maintain(disk(0), 60_000).reply()).isEmpty();
        assertThat(maintain(disk(1), 60_000).reply()).isEmpty();
        assertRejected(maintain(disk(2), 60_000), "2 other disks", "COMPACT", "Wait");
        assertThat(maintain(disk(1), 120_000).reply()).as("extending the window").isEmpty();
    }

    @Test
    void removesDiskOnlyWhenOfflineAndStopped() {
        assertRejected(submit(new RemoveDisk(id(), N0, nowMs)), "drain n0");
        takeOffline(N0);
        assertRejected(submit(new RemoveDisk(id(), N0, nowMs)), "is still running");
        silent.add(N0);
        var _ = advance(5_000);
        assertAccepted(submit(new RemoveDisk(id(), N0, nowMs)), new DiskRemoved(N0, nowMs));
        assertRejected(drain(N0), "no disk n0");
        assertThat(health(N0).shardsAvailable()).isFalse();
        silent.clear();
        assertThat(advance(1_000))
                .as("a new member")
                .singleElement()
                .isInstanceOf(DiskJoined.class);
        assertThat(membership.map().disk(N0).orElseThrow().adminState()).isNull();
    }

    private Decision<DiskEvent, String> replace(DiskId disk, DiskId successor) {
        return submit(new ReplaceDisk(id(), disk, successor, List.of(), nowMs));
    }

    @Test
    void removesReplacedDiskOnceOfflineAndStopped() {
        DiskId successor = disk(16);
        assertAccepted(replace(N0, successor), new DiskDraining(N0, nowMs, successor));
        assertAccepted(replace(N0, successor)); // Already being replaced.
        assertThat(health(N0)).isEqualTo(DiskHealth.DRAINING);
        var _ = advance(DRAIN_MS_MIN);
        reportShardCount(N0, 0, membership.map().epoch());
        reportShardCount(N0, 0, membership.map().epoch());
        assertThat(advance(500)).singleElement().isInstanceOf(DiskOffline.class);
        assertThat(advance(20_000)).as("while it runs").isEmpty();
        silent.add(N0);
        assertThat(advance(10_000)).singleElement().isInstanceOf(DiskRemoved.class);
        assertThat(advance(10_000)).isEmpty();
    }

    @Test
    void replacesFailedDiskAndRemovesItAutomatically() {
        silent.add(N0);
        assertThat(advance(5_000)).hasExactlyElementsOfTypes(DiskSuspected.class);
        assertRejected(replace(N0, disk(16)), "in a few seconds");
        var _ = advance(5_000);
        assertAccepted(replace(N0, disk(16)), new DiskDraining(N0, nowMs, disk(16)));
        assertThat(health(N0)).isEqualTo(DiskHealth.FAILED);
        var _ = advance(DRAIN_MS_MIN);
        reportShardCount(N0, 0, membership.map().epoch());
        reportShardCount(N0, 0, membership.map().epoch());
        assertThat(advance(1_000)).hasExactlyElementsOfTypes(DiskOffline.class, DiskRemoved.class);
    }

    @Test
    void rejectsUnsuitableSuccessor() {
        assertRejected(replace(N0, disk(99)), "no disk n99");
        assertRejected(replace(N0, N0), "no disk n0 to replace");
        assertRejected(replace(disk(99), N0), "no disk n99", "machine --disks");
        var _ = maintain(disk(1), 60_000);
        assertRejected(replace(N0, disk(1)), "n1 does not accept shards");
        assertRejected(replace(disk(1), N0), "n1 is in maintenance");
        used.put(N0, CAPACITY / 2);
        used.put(disk(2), CAPACITY / 2);
        var _ = advance(1_000);
        assertRejected(replace(N0, disk(2)), "n0 holds", "n2 can accept only");
        assertThat(replace(N0, disk(3)).reply()).isEmpty();
        assertRejected(replace(disk(4), N0), "n0 does not accept shards");
    }

    @Test
    void removesFailedDiskImmediately() {
        silent.add(N0);
        var _ = advance(10_000);
        assertAccepted(submit(new RemoveDisk(id(), N0, nowMs)), new DiskRemoved(N0, nowMs));
        assertThat(health(N0)).isEqualTo(DiskHealth.OFFLINE);
    }

    @Test
    void theMapIsTheFoldOfTheEvents() {
        List<DiskEvent> events = new ArrayList<>();
        membership = new MembershipDecider(ClusterMap.EMPTY, MembershipLimits.DEFAULT, PARTITIONS);
        events.addAll(advance(2_000));
        events.addAll(drain(N0).events());
        events.addAll(maintain(disk(1), 20_000).events());
        silent.addAll(Set.of(N0, disk(1)));
        events.addAll(advance(30_000));
        events.addAll(submit(new RemoveDisk(id(), N0, nowMs)).events());
        silent.clear();
        events.addAll(advance(2_000));
        ClusterMap folded = ClusterMap.EMPTY;
        for (DiskEvent event : events) {
            folded = DiskFold.apply(folded, event);
        }
        assertThat(folded).isEqualTo(membership.map());
    }

    @Test
    void drainMustLeaveCapacityInEachRegion() {
        StorageClass bound = StorageClass.COMPACT.within(List.of("dc0", "dc1"));
        membership =
                new MembershipDecider(
                        ClusterMap.EMPTY,
                        MembershipLimits.DEFAULT.withDrains(
                                DRAIN_MS_MIN, List.of(StorageClass.COMPACT, bound)),
                        PARTITIONS);
        disks = 13; // Four disks in dc0 and three in dc1.
        var _ = advance(3_000);
        assertAccepted(drain(N0), new DiskDraining(N0, nowMs));
        assertRejected(drain(disk(1)), "COMPACT@dc0+dc1 needs 6 disks", "--unused COMPACT@dc0+dc1");
        assertAccepted(drain(disk(2)), new DiskDraining(disk(2), nowMs));
        assertAccepted(drain(disk(1), "COMPACT@dc0+dc1"), new DiskDraining(disk(1), nowMs));
    }
}
