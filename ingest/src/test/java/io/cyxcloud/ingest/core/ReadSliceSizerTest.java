package io.cyxcloud.ingest.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReadSliceSizerTest {
    private static final int MIB = 1 << 20;

    @Test
    void tracksBytesConsumedPerSecond() {
        ReadSliceSizer sizer = new ReadSliceSizer(false);
        assertThat(sizer.sliceBytesMax()).isEqualTo(Integer.MAX_VALUE);
        sizer.recordConsumed(64 * MIB, Duration.ofSeconds(32).toNanos());
        assertThat(sizer.sliceBytesMax()).isEqualTo(2 * MIB);
        sizer.recordConsumed(2 * MIB, Duration.ofHours(1).toNanos());
        assertThat(sizer.sliceBytesMax()).isEqualTo(ReadSliceSizer.SLICE_BYTES_MIN);
        sizer.recordConsumed(MIB, Duration.ofMillis(10).toNanos());
        assertThat(sizer.sliceBytesMax()).isEqualTo(100 * MIB);
        sizer.recordConsumed(64 * MIB, 0);
        assertThat(sizer.sliceBytesMax()).isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void startsSmallWhenMemoryIsScarce() {
        assertThat(new ReadSliceSizer(true).sliceBytesMax())
                .isEqualTo(ReadSliceSizer.SLICE_BYTES_MIN);
    }
}
