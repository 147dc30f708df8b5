package io.cyxcloud.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.placement.api.query.Unreplicated;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicationThrottleTest {
    @ParameterizedTest
    @CsvSource({"1, 0, 16", "0.5, 0, 8", "0.01, 10000, 4", "0.01, 10001, 16"})
    @SuppressWarnings("NullAway") // only the throttle is read
    void yieldsToAFloorUntilAVersionIsLate(double fraction, long ageMs, int keysInFlight) {
        var worker = new ReplicationJob.Worker(null, 0, null, () -> fraction);
        var due = List.of(new Unreplicated("key", 1, 1_000, false));
        assertThat(KeysInFlight.KEYS_MAX / worker.slotsPerKey(due, 1_000 + ageMs))
                .isEqualTo(keysInFlight);
    }
}
