package io.cyxcloud.backup.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class PurgedTimeTest {
    private final PurgedTime purged = new PurgedTime(0);

    @Test
    void standsStillUntilACheckpointFromAfterAGrowth() {
        assertThat(afterCheckpoint(10, OptionalLong.of(0))).isEqualTo(10);
        assertThat(afterCheckpoint(20, OptionalLong.empty())).isEqualTo(10);
        assertThat(afterCheckpoint(30, OptionalLong.of(35))).isEqualTo(10);
        assertThat(afterCheckpoint(40, OptionalLong.of(35))).isEqualTo(40);
    }

    private long afterCheckpoint(long erasedMs, OptionalLong stableSinceMs) {
        purged.add(erasedMs, Map.of(), stableSinceMs);
        purged.advance(_ -> true);
        return purged.beforeMs();
    }
}
