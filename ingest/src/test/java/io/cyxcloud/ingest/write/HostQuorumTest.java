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

class HostQuorumTest {
    private static final RedundancyScheme RS_3_3 = RedundancyScheme.reedSolomon(3, 3);

    /** Returns one disk per letter, on the host of that name. */
    private static List<DiskInfo> on(String hosts) {
        return IntStream.range(0, hosts.length())
                .mapToObj(i ->
                        new DiskInfo(
                                new DiskId("n" + i),
                                new DiskLocation("dc", "r", hosts.substring(i, i + 1), ""),
                                new DiskEndpoint("h", 1),
                                1,
                                DiskHealth.HEALTHY))
                .toList();
    }

    @Test
    void waitsUntilTheShardsSurviveAnyHost() {
        assertThat(HostQuorum.isPending(on("aabb"), on("cc"), RS_3_3)).isTrue();
        assertThat(HostQuorum.isPending(on("aabc"), on("c"), RS_3_3)).isTrue();
        assertThat(HostQuorum.isPending(on("aabbc"), on("c"), RS_3_3)).isFalse();
    }

    @Test
    void doesNotWaitIfTheExpectedShardsCannotHelp() {
        assertThat(HostQuorum.isPending(on("aabb"), on(""), RS_3_3)).isFalse();
        assertThat(HostQuorum.isPending(on("aaaa"), on("aa"), RS_3_3)).isFalse();
    }
}
