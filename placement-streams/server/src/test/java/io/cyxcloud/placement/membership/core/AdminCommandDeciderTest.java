package io.cyxcloud.placement.membership.core;

import static io.cyxcloud.placement.membership.core.MembershipLimits.DRAIN_MS_MIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.node.MembershipCommand.AdminCommand;
import io.cyxcloud.events.node.MembershipCommand.CancelDrain;
import io.cyxcloud.events.node.MembershipCommand.DrainNode;
import io.cyxcloud.events.node.MembershipCommand.EndMaintenance;
import io.cyxcloud.events.node.MembershipCommand.PauseRebalance;
import io.cyxcloud.events.node.MembershipCommand.RemoveNode;
import io.cyxcloud.events.node.MembershipCommand.ReplaceNode;
import io.cyxcloud.events.node.MembershipCommand.ReportDrainProgress;
import io.cyxcloud.events.node.MembershipCommand.ResumeRebalance;
import io.cyxcloud.events.node.MembershipCommand.RetireNode;
import io.cyxcloud.events.node.MembershipCommand.StartMaintenance;
import io.cyxcloud.events.node.NodeEvent;
import io.cyxcloud.events.node.NodeEvent.DrainCancelled;
import io.cyxcloud.events.node.NodeEvent.MaintenanceEnded;
import io.cyxcloud.events.node.NodeEvent.MaintenanceStarted;
import io.cyxcloud.events.node.NodeEvent.NodeDraining;
import io.cyxcloud.events.node.NodeEvent.NodeFailed;
import io.cyxcloud.events.node.NodeEvent.NodeJoined;
import io.cyxcloud.events.node.NodeEvent.NodeOffline;
import io.cyxcloud.events.node.NodeEvent.NodeRemoved;
import io.cyxcloud.events.node.NodeEvent.NodeReturned;
import io.cyxcloud.events.node.NodeEvent.NodeSuspected;
import io.cyxcloud.events.node.NodeEvent.RebalancePaused;
import io.cyxcloud.events.node.NodeEvent.RebalanceResumed;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.NodeEndpoint;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.NodeLocation;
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
    private static final NodeId N0 = node(0);

    private final Map<NodeId, Long> used = new HashMap<>();
    private final Set<NodeId> silent = new HashSet<>();
    private MembershipDecider membership =
            new MembershipDecider(ClusterMap.EMPTY, MembershipLimits.DEFAULT, PARTITIONS);
    private int nodes;
    private long nowMs = 1_000_000;

    @BeforeEach
    void seventeenNodesInFourDatacenters() {
        nodes = 17;
        var _ = advance(3_000);
    }

    private static NodeId node(int number) {
        return new NodeId("n" + number);
    }

    /** Advances time. Nodes that are not silent send a heartbeat once per second. */
    private List<NodeEvent> advance(long ms) {
        List<NodeEvent> events = new ArrayList<>();
        for (long endMs = nowMs + ms; nowMs < endMs; nowMs += 500) {
            for (int i = 0; i < nodes && nowMs % 1_000 == 0; i++) {
                if (!silent.contains(node(i))) {
                    events.addAll(membership.onHeartbeat(heartbeat(i), nowMs));
                }
            }
            events.addAll(membership.tick(nowMs));
        }
        return events;
    }

    private Heartbeat heartbeat(int number) {
        return new Heartbeat(
                node(number),
                new NodeLocation("dc" + number % 4, "r" + number % 8),
                new NodeEndpoint("localhost", 9000 + number),
                CAPACITY,
                used.getOrDefault(node(number), 0L),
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
                used.getOrDefault(node(number), 0L),
                0,
                0,
                0,
                -1);
    }

    private static CommandId id() {
        return new CommandId(UUID.randomUUID());
    }

    private Decision<NodeEvent, String> submit(AdminCommand submit) {
        return membership.onAdminCommand(submit, nowMs);
    }

    private Decision<NodeEvent, String> drain(NodeId node, String... unusedClasses) {
        return submit(new DrainNode(id(), node, List.of(unusedClasses), nowMs));
    }

    private Decision<NodeEvent, String> maintain(NodeId node, long forMs) {
        return submit(new StartMaintenance(id(), node, forMs, nowMs));
    }

    @Test
    void aRetiredNodeIsRemovedAtOnce() {
        assertThat(submit(new RetireNode(id(), N0, null, nowMs)).reply()).isEmpty();
        assertThat(health(N0)).isEqualTo(NodeHealth.OFFLINE);
        assertThat(submit(new RetireNode(id(), N0, null, nowMs))).isEqualTo(Decision.reply(""));
    }

    @Test
    void aDrainedNodeIsRetiredOnlyWhenItHasStopped() {
        var _ = drain(N0);
        var _ = advance(DRAIN_MS_MIN);
        reportShardCount(N0, 0, membership.map().epoch());
        reportShardCount(N0, 0, membership.map().epoch());
        assertThat(advance(1_000)).hasExactlyElementsOfTypes(NodeOffline.class);
        assertRejected(submit(new RetireNode(id(), N0, null, nowMs)), "still running");
        assertThat(advance(2_000)).isEmpty();
        silent.add(N0);
        var _ = advance(6_000);
        assertAccepted(submit(new RetireNode(id(), N0, null, nowMs)), new NodeRemoved(N0, nowMs));
    }

    @Test
    void aRetiredNodeCountsUntilItsSuccessorJoins() {
        silent.add(N0);
        assertThat(submit(new RetireNode(id(), N0, node(17), nowMs)).reply()).isEmpty();
        assertThat(submit(new RetireNode(id(), N0, node(17), nowMs))).isEqualTo(Decision.reply(""));
        assertThat(health(N0)).isEqualTo(NodeHealth.FAILED);
        ClusterMap map = membership.map();
        assertThat(StandardClass.members(map)).hasSize(17);
        nodes++;
        for (NodeEvent event : advance(1_000)) {
            map = NodeFold.apply(map, event);
            assertThat(StandardClass.members(map)).hasSize(17);
        }
        assertThat(health(N0)).isEqualTo(NodeHealth.OFFLINE);
    }

    private NodeHealth health(NodeId node) {
        return membership.map().node(node).map(NodeInfo::health).orElseThrow();
    }

    /** Reports the same shard count from every partition at the given epoch. */
    private void reportShardCount(NodeId node, long shards, long epoch) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            membership.onReport(
                    new ReportDrainProgress(node, partition, epoch, shards, shards * 100, nowMs),
                    nowMs);
        }
    }

    private void assertAccepted(Decision<NodeEvent, String> decision, NodeEvent... events) {
        assertThat(decision).isEqualTo(new Decision<>(List.of(events), ""));
    }

    private static void assertRejected(Decision<NodeEvent, String> decision, String... fragments) {
        assertThat(decision.events()).isEmpty();
        assertThat(decision.reply()).contains(fragments);
    }

    @Test
    void drainCompletesAfterTwoEmptyScansPerPartition() {
        assertAccepted(drain(N0), new NodeDraining(N0, nowMs));
        assertThat(health(N0)).isEqualTo(NodeHealth.DRAINING);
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
        assertThat(advance(500)).singleElement().isInstanceOf(NodeOffline.class);
        silent.add(N0);
        assertThat(advance(30_000)).as("powered off").isEmpty();
        assertThat(health(N0)).isEqualTo(NodeHealth.OFFLINE);
    }

    @Test
    void discardsCountsWhenAnotherNodeFails() {
        var _ = drain(N0);
        var _ = advance(DRAIN_MS_MIN);
        long before = membership.map().epoch();
        reportShardCount(N0, 0, before);
        silent.add(node(1));
        assertThat(advance(10_000))
                .hasExactlyElementsOfTypes(NodeSuspected.class, NodeFailed.class);
        reportShardCount(N0, 0, before);
        reportShardCount(N0, 0, before);
        assertThat(advance(500)).as("counts that relied on the failed node's copies").isEmpty();
        reportShardCount(N0, 0, membership.map().epoch());
        assertThat(advance(500)).as("once").isEmpty();
        reportShardCount(N0, 0, membership.map().epoch());
        assertThat(advance(500)).singleElement().isInstanceOf(NodeOffline.class);
    }

    @Test
    void drainDoesNotCompleteWhileAnotherNodeIsSuspected() {
        var _ = drain(N0);
        var _ = advance(DRAIN_MS_MIN);
        silent.add(node(1));
        assertThat(advance(5_000)).hasExactlyElementsOfTypes(NodeSuspected.class);
        reportShardCount(N0, 0, membership.map().epoch());
        reportShardCount(N0, 0, membership.map().epoch());
        assertThat(advance(500)).isEmpty();
        silent.clear();
        assertThat(advance(1_000)).hasExactlyElementsOfTypes(NodeReturned.class, NodeOffline.class);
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
    void drainSurvivesNodeFailureAndReturn() {
        assertAccepted(drain(N0), new NodeDraining(N0, nowMs));
        silent.add(N0);
        assertThat(advance(10_000))
                .hasExactlyElementsOfTypes(NodeSuspected.class, NodeFailed.class);
        silent.clear();
        assertThat(advance(1_000)).singleElement().isInstanceOf(NodeReturned.class);
        assertThat(health(N0)).isEqualTo(NodeHealth.DRAINING);
    }

    @Test
    void cancelsDrainOfDrainingOrLiveOfflineNode() {
        var _ = drain(N0);
        assertAccepted(submit(new CancelDrain(id(), N0, nowMs)), new DrainCancelled(N0, nowMs));
        assertThat(health(N0)).isEqualTo(NodeHealth.HEALTHY);
        assertRejected(submit(new CancelDrain(id(), N0, nowMs)), "not draining");

        takeOffline(N0);
        silent.add(N0);
        var _ = advance(5_000);
        assertRejected(submit(new CancelDrain(id(), N0, nowMs)), "start it first");
        silent.clear();
        var _ = advance(1_000);
        assertAccepted(submit(new CancelDrain(id(), N0, nowMs)), new DrainCancelled(N0, nowMs));
        assertThat(health(N0)).isEqualTo(NodeHealth.HEALTHY);
    }

    private void takeOffline(NodeId node) {
        var _ = drain(node);
        var _ = advance(DRAIN_MS_MIN);
        reportShardCount(node, 0, membership.map().epoch());
        reportShardCount(node, 0, membership.map().epoch());
        assertThat(advance(500)).singleElement().isInstanceOf(NodeOffline.class);
    }

    @Test
    void aDrainIsRejectedWhenTheOthersCannotHoldTheShards() {
        var _ = drain(node(0));
        assertRejected(drain(node(1)), "LOCAL needs 16 disks", "Add a disk", "--unused LOCAL");
        var _ = drain(node(1), "LOCAL");
        var _ = drain(node(2), "LOCAL");
        assertAccepted(drain(node(3), "LOCAL"), new NodeDraining(node(3), nowMs));
        assertRejected(drain(node(4), "GOLD"), "GOLD", "COMPACT");
    }

    @Test
    void aDrainMayShrinkStandardWhileTheDataFits() {
        membership = new MembershipDecider(ClusterMap.EMPTY, MembershipLimits.DEFAULT, PARTITIONS);
        nodes = 4; // RS(2,2) holds two nodes' worth of data, and RS(1,2) on three nodes one.
        for (int i = 0; i < nodes; i++) {
            used.put(node(i), CAPACITY / 2);
        }
        var _ = advance(3_000);
        assertRejected(drain(N0), "STANDARD becomes RS(1,2)", "Add a disk or delete data");
        used.replaceAll((_, _) -> CAPACITY * 2 / 5);
        var _ = advance(1_000);
        for (int i = 0; i < 3; i++) {
            assertAccepted(drain(node(i)), new NodeDraining(node(i), nowMs));
        }
        assertRejected(drain(node(3)), "the last disk");
    }

    @Test
    void aDrainIsRejectedWhenTheOthersAreFull() {
        for (int i = 0; i < nodes; i++) {
            used.put(node(i), CAPACITY * 85 / 100);
        }
        var _ = advance(1_000);
        assertRejected(drain(N0), "n0 holds", "the remaining disks can accept only", "Add a disk");
        used.put(N0, CAPACITY / 100);
        var _ = advance(1_000);
        assertThat(drain(N0).reply()).isEmpty();
    }

    @Test
    void concurrentDrainsDoNotShareFreeCapacity() {
        for (int i = 0; i < nodes; i++) {
            used.put(node(i), CAPACITY * (i < 2 ? 40 : 86) / 100);
        }
        var _ = advance(1_000);
        assertThat(drain(N0).reply()).isEmpty();
        assertRejected(drain(node(1), "LOCAL"), "n1 holds", "the remaining disks can accept only");
        var _ = submit(new CancelDrain(id(), N0, nowMs));
        assertThat(drain(node(1), "LOCAL").reply()).isEmpty();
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
    void rejectsDrainOfUnknownOrUnresponsiveNode() {
        assertRejected(drain(node(99)), "no disk n99", "machine --disks");
        silent.add(N0);
        var _ = advance(10_000);
        assertRejected(drain(N0), "is not responding", "machine remove n0");
    }

    @Test
    void nodeDoesNotFailDuringMaintenanceWindow() {
        assertAccepted(maintain(N0, 60_000), new MaintenanceStarted(N0, nowMs + 60_000, nowMs));
        assertThat(health(N0)).isEqualTo(NodeHealth.MAINTENANCE);
        assertThat(health(N0).acceptsShards()).isFalse();
        assertRejected(drain(N0), "in maintenance", "--end");
        silent.add(N0);
        assertThat(advance(59_000)).singleElement().isInstanceOf(NodeSuspected.class);
        assertThat(health(N0).shardsAvailable()).isTrue();
        assertThat(health(N0).isResponsive()).isFalse();
        assertThat(advance(2_000))
                .hasExactlyElementsOfTypes(MaintenanceEnded.class, NodeFailed.class);
    }

    @Test
    void aNodeThatReturnsIsInMaintenanceUntilItEnds() {
        var _ = maintain(N0, 60_000);
        silent.add(N0);
        var _ = advance(10_000);
        silent.clear();
        var _ = advance(1_000);
        assertThat(health(N0)).isEqualTo(NodeHealth.MAINTENANCE);
        assertAccepted(
                submit(new EndMaintenance(id(), N0, nowMs)), new MaintenanceEnded(N0, nowMs));
        assertThat(health(N0)).isEqualTo(NodeHealth.HEALTHY);
        assertRejected(submit(new EndMaintenance(id(), N0, nowMs)), "not in maintenance");
    }

    @Test
    void nodesInMaintenanceDoNotCountTowardsMassSilence() {
        var _ = maintain(node(0), 600_000);
        var _ = maintain(node(1), 600_000);
        silent.addAll(Set.of(node(0), node(1), node(2), node(3), node(4), node(5)));
        assertThat(advance(12_000).stream().filter(NodeFailed.class::isInstance)).hasSize(4);
    }

    @Test
    void limitsNodesInMaintenanceToSmallestParity() {
        assertThat(maintain(node(0), 60_000).reply()).isEmpty();
        assertThat(maintain(node(1), 60_000).reply()).isEmpty();
        assertRejected(maintain(node(2), 60_000), "2 other disks", "COMPACT", "Wait");
        assertThat(maintain(node(1), 120_000).reply()).as("extending the window").isEmpty();
    }

    @Test
    void removesNodeOnlyWhenOfflineAndStopped() {
        assertRejected(submit(new RemoveNode(id(), N0, nowMs)), "drain n0");
        takeOffline(N0);
        assertRejected(submit(new RemoveNode(id(), N0, nowMs)), "is still running");
        silent.add(N0);
        var _ = advance(5_000);
        assertAccepted(submit(new RemoveNode(id(), N0, nowMs)), new NodeRemoved(N0, nowMs));
        assertRejected(drain(N0), "no disk n0");
        assertThat(health(N0).shardsAvailable()).isFalse();
        silent.clear();
        assertThat(advance(1_000))
                .as("a new member")
                .singleElement()
                .isInstanceOf(NodeJoined.class);
        assertThat(membership.map().node(N0).orElseThrow().adminState()).isNull();
    }

    private Decision<NodeEvent, String> replace(NodeId node, NodeId successor) {
        return submit(new ReplaceNode(id(), node, successor, List.of(), nowMs));
    }

    @Test
    void removesReplacedNodeOnceOfflineAndStopped() {
        NodeId successor = node(16);
        assertAccepted(replace(N0, successor), new NodeDraining(N0, nowMs, successor));
        assertAccepted(replace(N0, successor)); // Already being replaced.
        assertThat(health(N0)).isEqualTo(NodeHealth.DRAINING);
        var _ = advance(DRAIN_MS_MIN);
        reportShardCount(N0, 0, membership.map().epoch());
        reportShardCount(N0, 0, membership.map().epoch());
        assertThat(advance(500)).singleElement().isInstanceOf(NodeOffline.class);
        assertThat(advance(20_000)).as("while it runs").isEmpty();
        silent.add(N0);
        assertThat(advance(10_000)).singleElement().isInstanceOf(NodeRemoved.class);
        assertThat(advance(10_000)).isEmpty();
    }

    @Test
    void replacesFailedNodeAndRemovesItAutomatically() {
        silent.add(N0);
        assertThat(advance(5_000)).hasExactlyElementsOfTypes(NodeSuspected.class);
        assertRejected(replace(N0, node(16)), "in a few seconds");
        var _ = advance(5_000);
        assertAccepted(replace(N0, node(16)), new NodeDraining(N0, nowMs, node(16)));
        assertThat(health(N0)).isEqualTo(NodeHealth.FAILED);
        var _ = advance(DRAIN_MS_MIN);
        reportShardCount(N0, 0, membership.map().epoch());
        reportShardCount(N0, 0, membership.map().epoch());
        assertThat(advance(1_000)).hasExactlyElementsOfTypes(NodeOffline.class, NodeRemoved.class);
    }

    @Test
    void rejectsUnsuitableSuccessor() {
        assertRejected(replace(N0, node(99)), "no disk n99");
        assertRejected(replace(N0, N0), "no disk n0 to replace");
        assertRejected(replace(node(99), N0), "no disk n99", "machine --disks");
        var _ = maintain(node(1), 60_000);
        assertRejected(replace(N0, node(1)), "n1 does not accept shards");
        assertRejected(replace(node(1), N0), "n1 is in maintenance");
        used.put(N0, CAPACITY / 2);
        used.put(node(2), CAPACITY / 2);
        var _ = advance(1_000);
        assertRejected(replace(N0, node(2)), "n0 holds", "n2 can accept only");
        assertThat(replace(N0, node(3)).reply()).isEmpty();
        assertRejected(replace(node(4), N0), "n0 does not accept shards");
    }

    @Test
    void removesFailedNodeImmediately() {
        silent.add(N0);
        var _ = advance(10_000);
        assertAccepted(submit(new RemoveNode(id(), N0, nowMs)), new NodeRemoved(N0, nowMs));
        assertThat(health(N0)).isEqualTo(NodeHealth.OFFLINE);
    }

    @Test
    void theMapIsTheFoldOfTheEvents() {
        List<NodeEvent> events = new ArrayList<>();
        membership = new MembershipDecider(ClusterMap.EMPTY, MembershipLimits.DEFAULT, PARTITIONS);
        events.addAll(advance(2_000));
        events.addAll(drain(N0).events());
        events.addAll(maintain(node(1), 20_000).events());
        silent.addAll(Set.of(N0, node(1)));
        events.addAll(advance(30_000));
        events.addAll(submit(new RemoveNode(id(), N0, nowMs)).events());
        silent.clear();
        events.addAll(advance(2_000));
        ClusterMap folded = ClusterMap.EMPTY;
        for (NodeEvent event : events) {
            folded = NodeFold.apply(folded, event);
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
        nodes = 13; // Four nodes in dc0 and three in dc1.
        var _ = advance(3_000);
        assertAccepted(drain(N0), new NodeDraining(N0, nowMs));
        assertRejected(drain(node(1)), "COMPACT@dc0+dc1 needs 6 disks", "--unused COMPACT@dc0+dc1");
        assertAccepted(drain(node(2)), new NodeDraining(node(2), nowMs));
        assertAccepted(drain(node(1), "COMPACT@dc0+dc1"), new NodeDraining(node(1), nowMs));
    }
}
