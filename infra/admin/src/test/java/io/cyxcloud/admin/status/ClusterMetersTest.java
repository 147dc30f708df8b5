package io.cyxcloud.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.admin.status.core.RedundancySummary;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.api.query.ChunkCount;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterMetersTest {
    @ParameterizedTest
    @CsvSource({"4, false, healthy", "4, true, unknown", "1, true, lost"})
    void noChunkIsHealthyDuringARecount(int shardCount, boolean isRecounting, String state) {
        var coding = new ChunkCoding("STANDARD", RedundancyScheme.reedSolomon(2, 2), List.of());
        var count =
                new ChunkCount(coding, shardCount, shardCount - 2, false, 1, 1, List.of(), false);
        assertThat(ClusterMeters.state(count, isRecounting)).isEqualTo(state);
    }

    @Test
    void aRecountThatOmitsEveryChunkHasASeries() {
        assertThat(ClusterMeters.rows(RedundancySummary.of(List.of(), 0, true))).hasSize(1);
        assertThat(ClusterMeters.rows(RedundancySummary.of(List.of(), 0, false))).isEmpty();
    }
}
