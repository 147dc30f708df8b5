package io.cyxcloud.perf.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.ingest.erasure.core.Coder;
import io.cyxcloud.ingest.erasure.core.ReedSolomon;
import java.lang.foreign.MemorySegment;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the baseline produces the same bytes as the production kernels. */
class CodingTaskTest {
    private static final int SHARD_BYTES = 300;

    @ParameterizedTest
    @EnumSource
    void baselineGivesTheSameBytes(CodingTask task) {
        ReedSolomon code = ReedSolomon.of(10, 4, Coder.scalar());
        byte[][] shards = KernelInput.arrays(14, SHARD_BYTES);
        byte[][] others = KernelInput.arrays(14, SHARD_BYTES);
        MemorySegment[] segments = KernelInput.segmentsOf(shards);
        task.prepare(code, segments).run();
        task.baseline(code, others).run();
        assertThat(shards).isDeepEqualTo(others);
    }
}
