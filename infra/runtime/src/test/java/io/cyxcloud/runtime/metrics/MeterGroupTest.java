package io.cyxcloud.runtime.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MeterGroupTest {
    @Test
    void aRoleThatStopsLateLeavesItsSuccessorsMeters() {
        try (ProcessMeters meters = new ProcessMeters()) {
            MeterGroup hanging = meters.group();
            MeterGroup successor = meters.group();
            hanging.gauge(Metric.S3_IN_FLIGHT, () -> 1);
            successor.gauge(Metric.S3_IN_FLIGHT, () -> 2);

            hanging.close();
            assertThat(meters.scrape()).contains("cyxcloud_s3_in_flight 2");
            successor.close();
            assertThat(meters.scrape()).doesNotContain("cyxcloud_s3_in_flight");
        }
    }
}
