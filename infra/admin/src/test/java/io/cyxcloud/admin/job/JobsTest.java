package io.cyxcloud.admin.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.testkit.RecordCopy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class JobsTest {
    private static final Jobs.Work ENDLESS =
            _ -> {
                new CountDownLatch(1).await();
                throw new IllegalStateException();
            };

    private static Caller user(String name) {
        Caller operator = Caller.operator();
        return new Caller(
                Credential.user(name, "secret", name, name, name),
                Caller.Origin.SESSION,
                operator.peer(),
                operator.head(),
                "id",
                1,
                UnaryOperator.identity());
    }

    private static JobApi.Job end(Jobs jobs, JobApi.Job job) {
        return Awaitility.await()
                .until(
                        () -> jobs.find(Caller.operator(), job.id()).await(),
                        now -> now.state() != JobState.RUNNING);
    }

    @Test
    void reportsResultsAndFailures() {
        try (Jobs jobs = new Jobs()) {
            JobApi.Job done =
                    end(
                            jobs,
                            jobs.start(
                                    user("a"),
                                    JobApi.CANCEL,
                                    "",
                                    progress -> {
                                        progress.set(2, 2);
                                        return new Jobs.Outcome("fine", new JobApi.JobId("x"));
                                    }));
            assertThat(List.of(done.state(), done.done(), String.valueOf(done.result())))
                    .containsExactly(JobState.FINISHED, 2L, "{\"id\":\"x\"}");
            JobApi.Job failed =
                    end(
                            jobs,
                            jobs.start(
                                    user("a"),
                                    JobApi.CANCEL,
                                    "",
                                    _ -> {
                                        throw AdminException.conflict("why");
                                    }));
            assertThat(List.of(failed.state(), failed.message()))
                    .containsExactly(JobState.FAILED, "why");
        }
    }

    @Test
    void aUserSeesCancelsAndExhaustsOnlyItsOwnJobs() {
        try (Jobs jobs = new Jobs()) {
            List<JobApi.Job> started =
                    Stream.generate(() -> jobs.start(user("a"), JobApi.CANCEL, "", ENDLESS))
                            .limit(Jobs.RUNNING_PER_OWNER_MAX)
                            .toList();
            assertThatThrownBy(() -> jobs.start(user("a"), JobApi.CANCEL, "", ENDLESS))
                    .hasMessageContaining("too many jobs");
            JobApi.Job other = jobs.start(user("b"), JobApi.CANCEL, "", ENDLESS);
            assertThat(jobs.list(user("b"))).containsExactly(other);
            assertThatThrownBy(() -> jobs.find(user("a"), other.id()))
                    .hasMessageContaining("no job");
            var _ = jobs.find(user("a"), started.getFirst().id()).cancel();
            assertThat(end(jobs, started.getFirst()).state()).isEqualTo(JobState.CANCELLED);
        }
    }

    @Test
    void outputOfAnyLengthArrivesOnceAndInOrder() throws InterruptedException {
        List<String> printed = IntStream.range(0, 100_000).mapToObj(i -> "line " + i).toList();
        try (Jobs jobs = new Jobs()) {
            String id =
                    jobs.start(
                                    user("a"),
                                    JobApi.CANCEL,
                                    "",
                                    progress -> {
                                        printed.forEach(progress::print);
                                        return new Jobs.Outcome("", None.VALUE);
                                    })
                            .id();
            assertThatThrownBy(
                            () -> jobs.output(Caller.operator(), new JobApi.OutputRequest(id, 0)))
                    .hasMessageContaining("only the caller");
            List<String> read = new ArrayList<>();
            JobApi.Output page;
            do {
                page = jobs.output(user("a"), new JobApi.OutputRequest(id, read.size()));
                assertThat(String.join("", page.lines()).length()).isLessThan(JobOutput.CHARS_MAX);
                read.addAll(page.lines());
            } while (page.job().state() == JobState.RUNNING);
            assertThat(read).isEqualTo(printed);
            assertThatThrownBy(() -> jobs.output(user("a"), new JobApi.OutputRequest(id, 0)))
                    .hasMessageContaining("only once");
        }
    }

    @Test
    void unreadOutputStopsTheJob() {
        JobOutput output = new JobOutput(Duration.ZERO);
        output.print("x".repeat(JobOutput.CHARS_MAX));
        assertThatThrownBy(() -> output.print("more")).hasMessageContaining("no longer reads");
    }

    @Test
    void aJobStopsWhenItsKeyIsRevoked() {
        UnaryOperator<Credential> revoked =
                _ -> {
                    throw AdminException.denied("revoked");
                };
        try (Jobs jobs = new Jobs()) {
            JobApi.Job job =
                    jobs.start(
                            RecordCopy.with(user("a"), "lookUp", revoked),
                            JobApi.CANCEL,
                            "",
                            progress -> {
                                progress.set(1, 0);
                                return ENDLESS.run(progress);
                            });
            assertThat(end(jobs, job).message()).isEqualTo("revoked");
        }
    }
}
