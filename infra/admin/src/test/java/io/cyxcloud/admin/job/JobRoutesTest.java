package io.cyxcloud.admin.job;

import static io.cyxcloud.admin.Accounts.allow;
import static io.cyxcloud.admin.Accounts.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.admin.Accounts;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobProgress;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobSpec;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.jobs.engine.JobSignal;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.jobs.replication.ReplicationTarget;
import io.cyxcloud.placement.api.row.BucketRow;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which accounts' jobs a caller reaches. */
class JobRoutesTest {
    private static final Caller WILDCARD = member(allow("admin:*Job*"));

    private final Accounts accounts = new Accounts();
    private final Jobs reports = new Jobs();
    private final JobSignal signal = new JobSignal();

    @AfterEach
    void close() {
        reports.close();
    }

    private JobRoutes routes(Caller caller) {
        return new JobRoutes(accounts.metadata, reports, signal, caller);
    }

    private List<String> listed(Caller caller) {
        return routes(caller).list(new JobApi.JobsRequest(null, null)).jobs().stream()
                .map(JobApi.Job::id)
                .toList();
    }

    private String restore(BucketRow bucket) {
        var parameters = new JobApi.JobId("");
        return new JobStore(accounts.metadata)
                .start(
                        JobRoutes.create(
                                Caller.operator(), JobKind.RESTORE, bucket, "", parameters, false))
                .id();
    }

    @Test
    void aWildcardReachesOnlyTheJobsOfTheCallersAccount() throws InterruptedException {
        String roots = restore(accounts.create("own", Accounts.ROOT));
        String tenants = restore(accounts.create("theirs", Accounts.TENANT));

        assertThat(listed(WILDCARD)).containsExactly(roots);
        assertThat(listed(Accounts.tenant(allow("admin:*Job*")))).containsExactly(tenants);
        assertThat(listed(member("administrator:theirs"))).containsExactly(tenants);
        assertThat(listed(member("administrator"))).containsExactly(roots, tenants);

        var pause = new JobApi.JobUpdate(tenants, true, 1L);
        assertThatThrownBy(() -> routes(WILDCARD).update(pause)).hasMessageContaining("no job");
        assertThatThrownBy(() -> routes(WILDCARD).cancel(tenants)).hasMessageContaining("no job");
        assertThat(routes(WILDCARD).update(new JobApi.JobUpdate(roots, true, null)).state())
                .isEqualTo(JobState.PAUSED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPauseOrCancellationReturnsWhatTheWorkerSavedLast(boolean cancels) throws Exception {
        String id = restore(accounts.create("own", Accounts.ROOT));
        var store = new JobStore(accounts.metadata);
        var _ = store.update(id, job -> job.withLease(job.lease().next("worker")));
        JobRoutes routes = routes(Caller.operator());
        var response =
                new FutureTask<>(() ->
                        cancels
                                ? routes.cancel(id)
                                : routes.update(new JobApi.JobUpdate(id, true, null)));
        Thread.startVirtualThread(response);

        assertThat(signal.await(Duration.ofMinutes(1))).isTrue();
        var _ = store.update(id, JobRoutesTest::leftAfterSevenKeys);

        assertThat(response.get().done()).isEqualTo(7);
        assertThat(response.get().warning()).isNull();
    }

    @Test
    void aCancellationWarnsIfTheWorkerDoesNotRespond() throws InterruptedException {
        String id = restore(accounts.create("own", Accounts.ROOT));
        var _ =
                new JobStore(accounts.metadata)
                        .update(id, job -> job.withLease(job.lease().next("hung")));

        assertThat(routes(Caller.operator()).cancel(id).warning()).contains("can still arrive");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPauseOrRemovalOfAReplicationWarnsOfTheWorkerOfAShare(boolean removes) throws Exception {
        var store = new JobStore(accounts.metadata);
        String id = replicationWithBusyShare(store);

        JobApi.Job response =
                removes
                        ? JobRoutes.remove(accounts.metadata, signal, id).orElseThrow()
                        : routes(Caller.operator()).update(new JobApi.JobUpdate(id, true, null));

        assertThat(response.warning()).contains("can still arrive");
        assertThat(accounts.metadata.job(id).isEmpty()).isEqualTo(removes);
    }

    @Test
    void aRemovalReturnsWithoutAWarningOnceTheSharesHaveEnded() throws Exception {
        var store = new JobStore(accounts.metadata);
        String id = replicationWithBusyShare(store);
        var response = new FutureTask<>(() -> JobRoutes.remove(accounts.metadata, signal, id));
        Thread.startVirtualThread(response);

        assertThat(signal.await(Duration.ofMinutes(1))).isTrue();
        assertThat(accounts.metadata.job(id)).map(JobRow::state).contains(JobState.PAUSED);
        store.remove(id + "/0");

        assertThat(response.get().orElseThrow().warning()).isNull();
        assertThat(accounts.metadata.job(id)).isEmpty();
    }

    private String replicationWithBusyShare(JobStore store) {
        BucketRow bucket = accounts.create("own", Accounts.ROOT);
        var target = new ReplicationTarget("other", "copy", false);
        String id =
                store.start(
                                JobRoutes.create(
                                        Caller.operator(),
                                        JobKind.REPLICATION,
                                        bucket,
                                        "",
                                        target,
                                        false))
                        .id();
        var share =
                JobRow.of(
                        new JobSpec(
                                id + "/0",
                                JobKind.REPLICATION,
                                bucket.name(),
                                bucket.bucket(),
                                "",
                                "",
                                "",
                                0,
                                "{}",
                                false));
        var _ = store.start(share.withLease(share.lease().next("worker")));
        return id;
    }

    private static JobRow leftAfterSevenKeys(JobRow job) {
        return job.withLease(job.lease().released())
                .withProgress(new JobProgress("", 7, "", "", 0, List.of()));
    }

    @Test
    void anotherCallersReportNeedsAllAccounts() {
        Jobs.Work work = _ -> new Jobs.Outcome("", new JobApi.JobId(""));
        String report = reports.start(Accounts.tenant(), JobApi.CANCEL, "", work).id();

        assertThat(listed(WILDCARD)).isEmpty();
        assertThat(listed(member("administrator"))).containsExactly(report);
    }
}
