package io.cyxcloud.shardstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.shardstore.protocol.ShardFailure;
import org.junit.jupiter.api.Test;

/**
 * Tests the in-flight byte limits per connection and per node, and that rejected requests consume
 * no budget.
 */
final class AdmissionControlTest {
    private final AdmissionControl admission = new AdmissionControl(new InFlightBudget(10, 1_000));
    private final InFlightBudget one = new InFlightBudget(10, 400);
    private final InFlightBudget other = new InFlightBudget(10, 900);

    @Test
    void enforcesConnectionBudget() {
        assertThat(admission.tryAcquire(one, 300, false)).isNull();
        assertThat(admission.tryAcquire(one, 200, false)).isEqualTo(ShardFailure.BUSY);
        assertThat(admission.nodeBudget().byteCount()).isEqualTo(300);
        assertThat(admission.tryAcquire(other, 600, false))
                .as("another connection has its own budget")
                .isNull();
        admission.release(one, 300);
        assertThat(admission.tryAcquire(one, 200, false)).isNull();
    }

    @Test
    void enforcesNodeBudgetAcrossConnections() {
        assertThat(admission.tryAcquire(other, 800, false)).isNull();
        assertThat(admission.tryAcquire(one, 300, false)).isEqualTo(ShardFailure.BUSY);
        assertThat(one.byteCount()).isZero();
        assertThat(one.requestCount()).isZero();
        assertThat(admission.nodeBudget().requestCount()).isEqualTo(1);
    }

    @Test
    void uploadsContinueUpToTwiceTheLimits() {
        assertThat(admission.tryAcquire(other, 900, false)).isNull();
        assertThat(admission.tryAcquire(other, 900, true)).isNull();
        assertThat(admission.tryAcquire(one, 1, false)).isEqualTo(ShardFailure.BUSY);
        assertThat(admission.tryAcquire(one, 201, true)).isEqualTo(ShardFailure.BUSY);
        assertThat(admission.tryAcquire(one, 200, true)).isNull();
    }

    @Test
    void admitsOversizedRequestOnlyAlone() {
        assertThat(admission.tryAcquire(one, 5_000, false)).isNull();
        assertThat(admission.tryAcquire(other, 1, false)).isEqualTo(ShardFailure.BUSY);
        admission.release(one, 5_000);
        assertThat(admission.nodeBudget().byteCount()).isZero();
        assertThat(admission.tryAcquire(other, 1, false)).isNull();
    }
}
