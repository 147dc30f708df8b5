package io.cyxcloud.server.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.placement.api.query.MetadataResponse.ChunkCountsResponse;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RebuildWaitTest {
    @ParameterizedTest
    @CsvSource({"6, false", "5, false", "4, true", "3, true", "2, false"})
    void waitsForReadableChunksThatNeedEveryMachine(int availableCount, boolean waits) {
        var coding = new ChunkCoding("STANDARD", RedundancyScheme.reedSolomon(3, 3), List.of());
        var count =
                new ChunkCount(
                        coding, availableCount, availableCount - 3, false, 1, 1, List.of(), false);
        assertThat(
                        RebuildWait.isPending(
                                () -> List.of(new ChunkCountsResponse(List.of(count), false))))
                .isEqualTo(waits);
    }

    @Test
    void waitsForARecount() {
        assertThat(RebuildWait.isPending(() -> List.of(new ChunkCountsResponse(List.of(), true))))
                .isTrue();
    }
}
