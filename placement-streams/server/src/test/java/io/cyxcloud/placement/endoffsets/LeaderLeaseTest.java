package io.cyxcloud.placement.endoffsets;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LeaderLeaseTest {
    private long nowNs;
    private final List<CompletableFuture<Boolean>> requests = new ArrayList<>();
    private final LeaderLease lease = new LeaderLease(() -> nowNs);

    private CompletableFuture<?> request() {
        requests.add(new CompletableFuture<>());
        return requests.getLast();
    }

    @Test
    void needsNoWitnessWithTwoReplicas() {
        assertThat(lease.isValid()).as("replicas unknown").isFalse();
        lease.setReplicas(2, List.of());
        assertThat(lease.isValid()).isTrue();
    }

    @Test
    void oneOfTwoWitnessesIsEnough() {
        lease.setReplicas(3, List.of(this::request, this::request));
        CompletableFuture<Boolean> renewal = lease.renew();
        requests.get(0).completeExceptionally(new IOException("down"));
        assertThat(renewal).isNotDone();
        requests.get(1).complete(true);
        assertThat(renewal).isCompletedWithValue(true);
        assertThat(lease.isValid()).isTrue();
        assertThat(requests).hasSize(2);
    }

    @Test
    void expiresWhenWitnessesAreCutOff() {
        lease.setReplicas(3, List.of(this::request));
        var _ = lease.renew();
        requests.getLast().complete(true);

        nowNs += LeaderLease.RENEW_AFTER.toNanos();
        assertThat(lease.isValid()).isTrue();
        assertThat(lease.isValid()).isTrue();
        assertThat(requests).as("one renewal in the background").hasSize(2);

        nowNs = LeaderLease.DURATION.toNanos();
        assertThat(lease.isValid()).isFalse();
        CompletableFuture<Boolean> renewal = lease.renew();
        requests.getLast().completeExceptionally(new IOException("cut off"));
        assertThat(renewal).isCompletedWithValue(false);
        assertThat(lease.isValid()).isFalse();
    }

    @Test
    void countsFromTheRequestAndNotFromTheResponse() {
        lease.setReplicas(3, List.of(this::request));
        var _ = lease.renew();
        nowNs += LeaderLease.DURATION.toNanos();
        requests.getLast().complete(true);
        assertThat(lease.isValid()).isFalse();
    }
}
