package io.cyxcloud.placement.bucket.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobSpec;
import io.cyxcloud.placement.api.row.BucketRow;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobDeciderTest {
    @ParameterizedTest
    @CsvSource({"packing, 1", "packing/3, 0"})
    void theJobOfABusyPartitionLeavesNoEvents(String id, int eventCount) {
        BucketRow system = BucketRow.SYSTEM;
        JobRow job =
                JobRow.of(
                        new JobSpec(
                                id,
                                JobKind.PACKING,
                                system.name(),
                                system.bucket(),
                                "",
                                "",
                                "",
                                0,
                                "{}",
                                false));
        var create = new BucketCommand.SaveJob(job.revision(), system.name(), id, null, job);
        assertThat(JobDecider.decide(null, null, create).events()).hasSize(eventCount);
    }
}
