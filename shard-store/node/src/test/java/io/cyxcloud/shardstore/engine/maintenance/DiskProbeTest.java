package io.cyxcloud.shardstore.engine.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.shardstore.engine.DiskFaultInjector;
import io.cyxcloud.shardstore.engine.SimulatedFiles;
import io.cyxcloud.shardstore.engine.index.SegmentUsage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that a disk is declared lost only after several consecutive probes fail on all segments.
 */
final class DiskProbeTest {
    private final IOException broken = new IOException("Input/output error");

    private final SimulatedFiles files = new SimulatedFiles(new DiskFaultInjector());
    private final SegmentUsage use =
            SegmentUsage.of(Map.of(0L, 10L, 1L, 10L, 2L, 10L, 3L, 0L), Map.of());
    private final List<Long> suspects = new ArrayList<>();
    private final List<String> lost = new ArrayList<>();
    private final DiskProbe probe = new DiskProbe("d", files, use, suspects::add, lost::add);

    @BeforeEach
    void create() throws IOException {
        for (long segment = 0; segment < 3; segment++) {
            files.create(segment).close();
        }
    }

    private void steps(int count) {
        for (int i = 0; i < count; i++) {
            probe.step();
        }
    }

    @Test
    void oneUnreadableSegmentIsOnlySuspect() {
        files.unreadable.put(1L, broken);
        steps(20);
        assertThat(lost).isEmpty();
        assertThat(suspects).isNotEmpty().containsOnly(1L);
    }

    @Test
    void reportsUnreadableDiskAsLostOnce() {
        for (long segment = 0; segment < 3; segment++) {
            files.unreadable.put(segment, broken);
        }
        assertThat(probe.lastFailure()).isNull();
        steps(1);
        assertThat(probe.lastFailure())
                .as("degraded after the first failure")
                .contains("is not responding", "Input/output");
        steps(DiskProbe.FAILURE_COUNT_MAX - 2);
        assertThat(lost).isEmpty();
        steps(20);
        assertThat(lost).singleElement().asString().contains("Input/output error");
    }

    @Test
    void diskThatRecoversInTimeIsNotLost() {
        for (int round = 0; round < 10; round++) {
            for (long segment = 0; segment < 3; segment++) {
                files.unreadable.put(segment, broken);
            }
            steps(DiskProbe.FAILURE_COUNT_MAX - 1);
            files.unreadable.clear();
            steps(1);
            assertThat(probe.lastFailure()).isNull();
        }
        assertThat(lost).isEmpty();
    }

    @Test
    void ignoresFileDescriptorExhaustion() {
        for (long segment = 0; segment < 3; segment++) {
            files.unreadable.put(segment, new IOException("segment: Too many open files"));
        }
        steps(20);
        assertThat(lost).isEmpty();
    }

    @Test
    void ignoresCompactedSegmentsAndEmptyDisk() throws IOException {
        for (long segment = 0; segment < 3; segment++) {
            files.delete(segment);
            use.remove(segment);
        }
        steps(20);
        assertThat(lost).isEmpty();
    }

    @Test
    void aBadAreaOfALargeDiskIsOnlySuspect() throws IOException {
        for (long segment = 4; segment < 2_000; segment++) {
            files.create(segment).close();
            use.setSizeBytes(segment, 10);
        }
        for (long segment = 0; segment < 100; segment++) {
            files.unreadable.put(segment, broken);
        }
        steps(20);
        assertThat(lost).isEmpty();
        assertThat(suspects).hasSize(20).doesNotHaveDuplicates();
    }
}
