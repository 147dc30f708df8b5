package io.cyxcloud.jobs.packing;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.jobs.engine.JobRun;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PartitionJobsTest {
    private final Metadata metadata = new InMemoryPlacement().metadata();
    private final JobStore store = new JobStore(metadata);
    private final Set<Integer> busy = new HashSet<>(Set.of(1));
    private final PartitionJobs jobs = new PartitionJobs(JobKind.PACKING, metadata, busy::contains);

    @Test
    void aPartitionHasItsOwnJobOnlyWhileItIsBusy() {
        assertThat(jobs.divide(0)).containsExactly(0);
        assertThat(store.list("")).extracting(JobRow::id).containsExactly("packing/1");
        busy.clear();
        assertThat(jobs.divide(0)).containsExactlyInAnyOrder(0, 1);
        assertThat(jobs.exist()).isFalse();
    }

    @Test
    void aPassMayFinishUnlessItsWorkerFallsSilent() {
        var _ = jobs.divide(0);
        store.update("packing/1", job -> job.withLease(job.lease().next("worker")));
        busy.clear();
        assertThat(jobs.divide(1)).containsExactly(0);
        assertThat(jobs.divide(JobRun.LEASE.toMillis())).containsExactlyInAnyOrder(0, 1);
    }
}
