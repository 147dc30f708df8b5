package io.cyxcloud.tools.audit.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the findings for a disk that was skipped as failed, by its state at the end of the audit.
 */
class SkippedDisksTest {
    private static final DiskId DISK = new DiskId("n");

    private static List<DiskId> found(DiskHealth now, boolean inventories) {
        SkippedDisks skipped = new SkippedDisks();
        skipped.add(DISK);
        DiskInfo info =
                new DiskInfo(DISK, new DiskLocation("dc", "r"), new DiskEndpoint("h", 1), 100, now);
        return skipped.findings(new ClusterMap(1, List.of(info)), inventories).stream()
                .map(Finding::disk)
                .toList();
    }

    @Test
    void reportsSkippedDiskThatReturned() {
        assertThat(found(DiskHealth.HEALTHY, false)).containsExactly(DISK);
        assertThat(found(DiskHealth.HEALTHY, true)).containsExactly(DISK);
    }

    @Test
    void reportsFailedDiskOnlyForInventoryAudit() {
        assertThat(found(DiskHealth.FAILED, true)).containsExactly(DISK);
        assertThat(found(DiskHealth.FAILED, false)).as("objects do not depend on it").isEmpty();
    }

    @Test
    void ignoresOfflineDisk() {
        assertThat(found(DiskHealth.OFFLINE, true)).isEmpty();
    }
}
