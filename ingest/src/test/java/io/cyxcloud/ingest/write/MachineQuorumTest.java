package io.cyxcloud.ingest.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.RedundancyScheme;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MachineQuorumTest {
    private static final RedundancyScheme RS_3_3 = RedundancyScheme.reedSolomon(3, 3);

    /** Returns one disk per letter, on the machine of that name. */
    private static List<DiskInfo> on(String machines) {
        return IntStream.range(0, machines.length())
                .mapToObj(i ->
                        new DiskInfo(
                                new DiskId("n" + i),
                                new DiskLocation("dc", "r", machines.substring(i, i + 1), ""),
                                new DiskEndpoint("h", 1),
                                1,
                                DiskHealth.HEALTHY))
                .toList();
    }

    @Test
    void waitsUntilTheShardsSurviveAnyMachine() {
        assertThat(MachineQuorum.isPending(on("aabb"), on("cc"), RS_3_3)).isTrue();
        assertThat(MachineQuorum.isPending(on("aabc"), on("c"), RS_3_3)).isTrue();
        assertThat(MachineQuorum.isPending(on("aabbc"), on("c"), RS_3_3)).isFalse();
    }

    @Test
    void doesNotWaitIfTheExpectedShardsCannotHelp() {
        assertThat(MachineQuorum.isPending(on("aabb"), on(""), RS_3_3)).isFalse();
        assertThat(MachineQuorum.isPending(on("aaaa"), on("aa"), RS_3_3)).isFalse();
    }
}
