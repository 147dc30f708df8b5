package io.cyxcloud.backup.purge.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.AlertKind;
import io.cyxcloud.events.purge.PurgeEvent.InstanceReported;
import io.cyxcloud.events.purge.PurgeState;
import io.cyxcloud.events.value.AdminState;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.MetadataResponse.PurgesResponse;
import io.cyxcloud.placement.api.query.Remnant;
import io.cyxcloud.placement.api.query.RemnantKind;
import io.cyxcloud.placement.api.row.PurgeRow;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PurgeDecisionsTest {
    private static final long PURGED_MS = 1_000_000_000;
    private static final long DEADLINE_MS = 600_000;

    @Test
    void aPurgeIsDueAfterHalfOfItsDeadlineAndOverdueAfterAllOfIt() {
        assertThat(pending(299_999).isDue()).isFalse();
        assertThat(pending(0).cause()).isEqualTo("the next pass, in 5 min");
        assertThat(pending(300_000).isDue()).isTrue();
        assertThat(pending(600_000).alert()).isEmpty();
        assertThat(pending(600_001).alert()).map(Alert::kind).contains(AlertKind.PURGE_OVERDUE);
        assertThat(PendingPurges.of(List.of(), PurgeState.INITIAL, 0, PURGED_MS).isDue()).isFalse();
    }

    @Test
    void theDeadlineOfTheMetadataInstancesApplies() {
        PurgeState state = PurgeState.INITIAL.apply(0, new InstanceReported("a", "a", -1, 7, ""));
        assertThat(PendingPurges.of(List.of(), state, DEADLINE_MS, 0).deadlineMs()).isEqualTo(7);
    }

    @Test
    void aReplicaMustShrinkByItsInitialSize() {
        ReplicaShrinkage grown = ReplicaShrinkage.of(10_000).sampled(10_100).sampled(10_300);
        assertThat(grown.isPlausible()).isFalse();
        assertThat(grown.sampled(4_000).isPlausible()).as("only the older segments").isFalse();
        assertThat(grown.sampled(500).isPlausible()).isTrue();
        assertThat(grown.sampled(500).isProven()).isFalse();
        assertThat(grown.sampled(4_000).sampled(200).isProven()).isTrue();
    }

    @Test
    void aPurgeWaitsForADiskThatIsDownButNotForOneThatWasRemoved() {
        var map =
                new ClusterMap(
                        1,
                        List.of(
                                disk("a", DiskHealth.HEALTHY, null),
                                disk("b", DiskHealth.FAILED, null),
                                disk(
                                        "c",
                                        DiskHealth.OFFLINE,
                                        new AdminState(AdminStateKind.REMOVED, 1, 1, 0))));

        assertThat(RemnantReport.isAwaited(deleting("b", "c"), map)).isTrue();
        assertThat(RemnantReport.isAwaited(deleting("c"), map)).isFalse();
        assertThat(RemnantReport.isAwaited(deleting("c"), ClusterMap.EMPTY)).isTrue();
        assertThat(RemnantReport.describe(List.of(deleting("a", "b", "c")), map))
                .isEqualTo("shards to be deleted on b (down), a");
    }

    @Test
    void theWaitForAnInstanceNamesItsObstacle() {
        var blocked = new InstanceReported("m1", "a", -1, 7, "m1-d2 is down");
        var silent = new InstanceReported("m2", "b", -1, 7, "");
        assertThat(RemnantReport.describeInstances(List.of(blocked, silent)))
                .isEqualTo("m1, m2 to purge the state stores: m1-d2 is down");
        assertThat(RemnantReport.describeInstances(List.of(silent))).contains("purges --forget");
    }

    @Test
    void aRemovedMachineIsNamedUntilItsInstanceIsForgotten() {
        PurgeState state = PurgeState.INITIAL;
        for (String machine : List.of("m1", "m2", "m3")) {
            String name =
                    InstanceNames.of(machine + ".1f0c9a2e" + DiskEndpoint.MACHINE_DOMAIN, 17_001);
            state = state.apply(0, new InstanceReported(name, machine, -1, 7, ""));
        }
        var map =
                new ClusterMap(
                        1,
                        List.of(
                                disk("m1-d1", true),
                                disk("m1-d2", false),
                                disk("m2-d1", true),
                                disk("m4-d1", true)));

        assertThat(PendingPurges.of(List.of(), state, 0, 0).removedMachines(map))
                .containsExactly("m2");
    }

    private static DiskInfo disk(String id, boolean isRemoved) {
        return new DiskInfo(
                new DiskId(id),
                new DiskLocation("dc", "rack", id.substring(0, 2), ""),
                new DiskEndpoint(id, 1),
                1,
                isRemoved ? DiskHealth.OFFLINE : DiskHealth.HEALTHY,
                isRemoved ? new AdminState(AdminStateKind.REMOVED, 1, 0, 0) : null);
    }

    private static PendingPurges pending(long ageMs) {
        var row = new PurgeRow(new BucketId(new UUID(0, 1)), "key", "me", PURGED_MS, 5, 1);
        var partition = new PurgesResponse(List.of(row), 1, 5, PURGED_MS, false);
        return PendingPurges.of(
                List.of(partition), PurgeState.INITIAL, DEADLINE_MS, PURGED_MS + ageMs);
    }

    private static Remnant deleting(String... disks) {
        return new Remnant(
                new StreamId(new UUID(0, 1)),
                RemnantKind.DELETING,
                0,
                Stream.of(disks).map(DiskId::new).toList());
    }

    private static DiskInfo disk(String id, DiskHealth health, @Nullable AdminState admin) {
        return new DiskInfo(
                new DiskId(id),
                new DiskLocation("dc", "rack"),
                new DiskEndpoint(id, 1),
                1,
                health,
                admin);
    }
}
