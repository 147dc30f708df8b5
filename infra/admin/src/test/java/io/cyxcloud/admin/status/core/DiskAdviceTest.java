package io.cyxcloud.admin.status.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.AdminState;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.api.query.ChunkCount;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DiskAdviceTest {
    @Test
    void theNextDiskWaitsForTheCountTheRepairAndTheLog() {
        assertThat(obstacle(false, 2, 3, 3)).isEmpty();
        assertThat(obstacle(true, 2, 3, 3)).contains(RedundancySummary.RECOUNTING);
        assertThat(obstacle(false, 2, 2, 3)).contains("repair has not finished");
        assertThat(obstacle(false, 0, 1, 3)).contains("some data has no redundancy");
        assertThat(obstacle(false, 2, 3, 2))
                .contains("the log has fewer than three replicas in sync");
    }

    @Test
    void theNextDiskWaitsForADiskThatDoesNotRespond() {
        var map = new ClusterMap(1, List.of(disk("m1-d1", DiskHealth.DEGRADED, null)));
        assertThat(DiskAdvice.obstacle(map, RedundancySummary.of(List.of(), 0, false), log(3)))
                .contains("m1-d1 has a disk problem");
    }

    private static Optional<String> obstacle(
            boolean isRecounting, int parityShards, int availableCount, int replicaCount) {
        AdminState removed = new AdminState(AdminStateKind.REMOVED, 1, 1, 0);
        var map = new ClusterMap(1, List.of(disk("m1-d1", DiskHealth.OFFLINE, removed)));
        var coding =
                new ChunkCoding(
                        "STANDARD", RedundancyScheme.reedSolomon(1, parityShards), List.of());
        var count =
                new ChunkCount(
                        coding, availableCount, availableCount - 1, false, 1, 1, List.of(), false);
        return DiskAdvice.obstacle(
                map, RedundancySummary.of(List.of(count), 0, isRecounting), log(replicaCount));
    }

    private static DiskInfo disk(String disk, DiskHealth health, @Nullable AdminState state) {
        var location = new DiskLocation("dc1", "r1", disk.substring(0, 2), "");
        return new DiskInfo(
                new DiskId(disk), location, new DiskEndpoint("host", 1), 1, health, state);
    }

    private static LogRedundancy log(int replicaCount) {
        Set<Integer> ids = IntStream.range(0, replicaCount).boxed().collect(Collectors.toSet());
        return new LogRedundancy(
                ids.stream()
                        .map(id -> new LogRedundancy.Replica(id, "r" + id, "m1", true, true))
                        .toList(),
                List.of(new LogRedundancy.Partition(ids, ids, 2)));
    }
}
