package io.cyxcloud.admin.status.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.admin.status.StatusJson;
import io.cyxcloud.admin.status.StatusReport;
import io.cyxcloud.admin.status.core.HealthVerdict.State;
import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.placement.api.row.GrowthPhase;
import io.cyxcloud.placement.api.row.LayoutRow;
import io.cyxcloud.placement.chunk.core.ChunkLevels;
import io.cyxcloud.placement.chunk.core.ChunkTally;
import io.cyxcloud.placement.chunk.core.UnavailableDisks;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.ChunkShape;
import io.cyxcloud.testkit.RecordCopy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterStatusTest {
    private @Nullable LogRedundancy log = LogRedundancyTest.log("aaa", 2);
    private List<String> findings = List.of();
    private String fileSystem = "";
    private int checkingDisk = -1;
    private boolean hasRacks;
    private boolean recounting;
    private Function<Heartbeat, @Nullable Heartbeat> heartbeats = sent -> sent;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    a      | a   | 1 | 1 | 0 | 1 | There is no redundancy
                    aa     | aa  | 2 | 1 | 1 | 2 | of any 1 disk, but service may stop, because
                    aaaa   | aaa | 2 | 2 | 2 | 4 | Service and all acknowledged writes survive the loss of any 1 disk.
                    aaaa   | aaa | 2 | 1 | 0 | 1 | Some data has no redundancy
                    aaaa   | a   | 1 | 2 | 2 | 4 | The log has no redundancy
                    aaaa   | aaA | 2 | 2 | 2 | 4 | of any 1 disk, but service may stop, because the log
                    aaaA   | aaa | 2 | 2 | 2 | 4 | of any 1 disk, but service may stop, because too few disks
                    aaAA   | aaa | 2 | 2 | 2 | 4 | Some data has no redundancy
                    aaaa   | aaa | 2 | 2 | 2 | 1 | some data cannot be read
                    aabb   | aab | 3 | 2 | 2 | 4 | of any 2 disks or any 1 machine, but service may stop, because
                    aaaabb | aab | 3 | 2 | 2 | 4 | of any 2 disks, but service may stop, because
                    aabbcc | abc | 2 | 3 | 3 | 6 | of any 1 disk or any 1 machine.
                    aabbcc | abc | 2 | 3 | 3 | 4 | of any 1 disk.
                    aabbcc | abc | 2 | 1 | 1 | 2 | of any 1 disk.
                    abbcc  | abc | 2 | 1 | 1 | 2 | of any 1 disk or any 1 machine.
                    """)
    void statesTheLeastThatShardsAndLogTolerate(
            String disks, String replicas, int minInSync, int k, int m, int shards, String text) {
        log = LogRedundancyTest.log(replicas, minInSync);
        assertThat(status(disks, k, m, shards).summary().getFirst()).contains(text);
    }

    @ParameterizedTest
    @CsvSource({"COPYING, HEALTHY", "SEALED, DEGRADED", "SWITCHED, DEGRADED", "PRUNING, HEALTHY"})
    void isNotHealthyWhileWritesWaitForAGrowth(GrowthPhase phase, HealthVerdict.State state) {
        var stored =
                new StoredTotals(0, 0, 0, RecordCopy.with(LayoutRow.initial(0, 1), "phase", phase));
        assertThat(RecordCopy.with(fourDisks(), "stored", stored).verdict().state())
                .isEqualTo(state);
    }

    @Test
    void nothingIsPromisedDuringARecount() {
        recounting = true;
        ClusterStatus status = status("aaaa", 2, 2, 4);

        assertThat(status.verdict().reasons()).contains(RedundancySummary.RECOUNTING);
        assertThat(Tolerance.of(status).domains()).isEmpty();
        assertThat(DiskAdvice.pulling(status).orElseThrow().safe()).isFalse();
    }

    @Test
    void aReplicaOnAMetadataDiskIsInTheRackOfItsMachine() {
        hasRacks = true;
        log =
                new LogRedundancy(
                        IntStream.range(0, 3)
                                .mapToObj(id ->
                                        new LogRedundancy.Replica(
                                                id, "m" + (id + 1) + "-d9", "h" + id, true, true))
                                .toList(),
                        LogRedundancyTest.log("abc", 2).partitions());
        assertThat(Tolerance.of(status("aabbcc", 3, 3, 6)).domains())
                .anyMatch(one -> one.kind() == FailureDomain.RACK && one.dataSurvives() == 1);
    }

    @Test
    void promisesNothingUntilTheDisksHaveConfirmedTheirShards() {
        heartbeats = _ -> null;
        ClusterStatus silent = fourDisks();
        heartbeats = sent -> RecordCopy.with(sent, "scrubPermille", Heartbeat.UNCHECKED);
        for (ClusterStatus status : List.of(silent, fourDisks())) {
            assertThat(StatusReport.text(status))
                    .startsWith("DEGRADED: 4 disks have not confirmed their shards yet: m1-d1")
                    .contains("What may fail is unknown", "Do not pull")
                    .doesNotContain("scrub");
        }
    }

    @Test
    void showsTheScrubProgressOfRespondingDisks() {
        var permille = List.of(429, 1_000, Heartbeat.SUSPECT, 0).iterator();
        heartbeats = sent -> RecordCopy.with(sent, "scrubPermille", permille.next());
        assertThat(StatusReport.text(status("aaaA", 2, 2, 4)))
                .containsPattern("scrub +42% to 100% of each disk verified in the current pass");
        heartbeats = sent -> RecordCopy.with(sent, "scrubPermille", 0);
        assertThat(StatusReport.text(fourDisks())).containsPattern("scrub +0% of each disk");
    }

    @Test
    void diskUnderCheckCountsAsLostButDoesNotProveThatRedundancyIsGone() {
        checkingDisk = 3;
        assertThat(fourDisks().summary().getFirst()).contains("any 1 disk");
        assertThat(status("aaaa", 2, 2, 3).summary().getFirst()).contains("unknown");
        assertThat(status("aaaa", 2, 2, 1).summary().getFirst()).contains("cannot be read");
    }

    @Test
    void isNotHealthyWithAFindingOrAnUnknownLog() {
        assertThat(fourDisks().verdict().state()).isEqualTo(State.HEALTHY);
        findings = List.of("m2 cannot reach m3");
        assertThat(fourDisks().verdict()).isEqualTo(new HealthVerdict(State.DEGRADED, findings));
        assertThat(fourDisks().summary().getFirst()).endsWith("already has a fault.");
        findings = List.of();
        log = null;
        assertThat(fourDisks().verdict().state()).isEqualTo(State.DEGRADED);
        assertThat(fourDisks().summary().getFirst()).contains("unknown");
    }

    @Test
    void theHeadlineIsOneSentence() {
        var verdict =
                HealthVerdict.of(List.of("no log. Start it"), List.of("d1 is gone. Resume", "d2"));
        assertThat(StatusReport.text(verdict).lines())
                .containsExactly(
                        "UNAVAILABLE: no log.", "  Start it", "- d1 is gone. Resume", "- d2");
    }

    @Test
    void anUnknownStatusHasTheSameFields() {
        var json = StatusJson.of(ClusterStatus.unknown(0, HealthVerdict.unreachable("starting")));
        assertThat(json.path("reasons")).hasSize(1);
        assertThat(json.fieldNames()).toIterable().contains("disks", "redundancy", "logReplicas");
    }

    @Test
    void capacityIsUsedPlusFreeSpace() {
        assertThat(fourDisks().capacityBytes()).isEqualTo(4 * (10 + 60));
        assertThat(status("aaaA", 2, 2, 4).capacityBytes()).isEqualTo(3 * (10 + 60));
        fileSystem = "shared";
        assertThat(fourDisks().capacityBytes()).isEqualTo(4 * 10 + 60);
        assertThat(fourDisks().protection().usableBytes()).isEqualTo(50);
    }

    private ClusterStatus fourDisks() {
        return status("aaaa", 2, 2, 4);
    }

    /**
     * Each letter is a disk's machine, and a capital letter is a silent disk. The first disks have
     * one shard of 10 bytes each, and all have 60 of 1,000 bytes free.
     */
    private ClusterStatus status(String disks, int k, int m, int shards) {
        List<DiskStatus> nodes = new ArrayList<>();
        for (int i = 0; i < disks.length(); i++) {
            String machine = "m" + (Character.toLowerCase(disks.charAt(i)) - 'a' + 1);
            boolean silent = Character.isUpperCase(disks.charAt(i));
            var info =
                    new DiskInfo(
                            new DiskId(machine + "-d" + (i + 1)),
                            new DiskLocation("dc", hasRacks ? machine : "r", machine, fileSystem),
                            new DiskEndpoint(machine, 1),
                            1_000,
                            silent ? DiskHealth.SUSPECTED : DiskHealth.HEALTHY);
            nodes.add(
                    new DiskStatus(
                            info,
                            heartbeats.apply(
                                    DiskSpaceTest.heartbeat(i, i < shards ? 10 : 0, 60, "")),
                            0,
                            i == checkingDisk));
        }
        ChunkTally tally = new ChunkTally();
        var levels = new ChunkLevels(nodes.stream().map(DiskStatus::info).toList());
        var shape =
                new ChunkShape(
                        "STANDARD",
                        RedundancyScheme.reedSolomon(k, m),
                        1,
                        10 * k,
                        10,
                        0,
                        List.of());
        List<ShardHolder> holders =
                IntStream.range(0, shards)
                        .mapToObj(i ->
                                new ShardHolder(
                                        i, nodes.get(i).info().id(), true, ShardState.STORED))
                        .toList();
        var row = new ChunkRow(shape, holders, k + m, false, null, true);
        tally.add(row, levels.of(row, UnavailableDisks.NONE, true), 1);
        return new ClusterStatus(
                0,
                "",
                new ClusterMap(1, nodes.stream().map(DiskStatus::info).toList()),
                nodes,
                RedundancySummary.of(tally.counts(), 0, recounting),
                null,
                null,
                List.of(),
                0,
                0,
                List.of(),
                new LogRates(0, 0),
                CheckpointStatus.NONE,
                log,
                List.of(),
                HealthVerdict.of(List.of(), findings),
                HealthVerdict.HEALTHY,
                "");
    }
}
