package io.cyxcloud.ingest.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.shardstore.client.ShardClientConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DiskBacklogTest {
    private final DiskBacklog backlog = new DiskBacklog(10, 1, Long.MAX_VALUE);

    @Test
    void aDiskThatProgressesButStaysOverItsLimitIsStalledUntilItCatchesUp() {
        backlog.add(12);
        while (!backlog.isStalled() && !Thread.currentThread().isInterrupted()) {
            backlog.add(1);
            backlog.requestEnded(1, true);
            backlog.tick();
        }
        backlog.requestEnded(1, true);
        assertThat(backlog.isStalled()).isTrue();
        assertThat(backlog.hasProgressed()).isTrue();
        backlog.requestEnded(1, true);
        assertThat(backlog.isStalled()).isFalse();
    }

    @Test
    void aSlowDiskWithinItsLimitIsNotStalled() {
        backlog.add(5);
        for (int i = 0; i < 100_000; i++) {
            backlog.add(1);
            backlog.requestEnded(1, true);
            backlog.tick();
        }
        assertThat(backlog.isStalled()).isFalse();
    }

    @Test
    void aStreamWaitsForMemoryLongerThanAHungDiskCanHoldIt() {
        assertThat(IngestConfig.DEFAULT.admissionTimeoutMs())
                .isGreaterThan(ShardClientConfig.standard().requestTimeoutMs() + 1_000);
    }
}
