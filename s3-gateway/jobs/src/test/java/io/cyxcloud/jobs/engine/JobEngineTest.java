package io.cyxcloud.jobs.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobLease;
import io.cyxcloud.events.job.JobProgress;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobSpec;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.jobs.migration.RemoteStore;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs two engines on the production fold. Only the test advances their clock. */
class JobEngineTest {
    private static final String ID = JobKind.RESTORE.id("b");

    record Count(long count, String summary) implements JobWork.Cursor {}

    private final InMemoryPlacement placement = new InMemoryPlacement();
    private final Metadata metadata = placement.metadata();
    private final JobStore store = new JobStore(metadata);
    private final BucketId bucket = new BucketId(UUID.randomUUID());
    private final AtomicLong nowNs = new AtomicLong();
    private final AtomicBoolean hasWork = new AtomicBoolean(true);
    private final BlockingQueue<JobRun> runs = new LinkedBlockingQueue<>();
    private final BlockingQueue<Supplier<Optional<Duration>>> steps = new LinkedBlockingQueue<>();

    /** It never renews by itself, like a worker that is paused. */
    private final JobEngine first = engine("first", _ -> false);

    private final JobEngine second = engine("second", _ -> hasWork.get());

    @BeforeEach
    void startJob() {
        metadata.execute(new BucketCommand.CreateBucket(command(), "b", bucket, "o", "", 0));
        store.start(
                JobRow.of(new JobSpec(ID, JobKind.RESTORE, "b", bucket, "", "", "", 0, "{}", false))
                        .withSecret("secret")
                        .withProgress(JobProgress.startingAt(Json.text(new Count(0, "")))));
        first.poll();
    }

    @AfterEach
    void close() {
        first.close();
        second.close();
    }

    @Test
    void aPausedFormerOwnerCanNeitherWriteNorSave() throws Exception {
        JobRun former = nextRun();
        JobRow read = job();
        second.poll();
        pass(JobRun.LEASE.minusNanos(1));
        assertThat(job()).isEqualTo(read);
        pass(Duration.ofNanos(1));
        assertThat(job().lease().epoch()).isEqualTo(2);

        var write =
                new BucketCommand.ConfigureBucket(
                        command(), "b", BucketSetting.TAGGING, Bytes.EMPTY, 0, bucket);
        assertThatThrownBy(() -> former.metadata().pinnedTo(former.bucket()).execute(write))
                .hasMessageContaining("no longer runs");
        assertThat(metadata.setting("b", BucketSetting.TAGGING)).isEmpty();
        assertThatThrownBy(() -> former.limit().acquire(1)).hasMessageContaining("no longer runs");
        try (RawS3Client client =
                new RemoteStore("http://127.0.0.1:1", "r", "k", "s", null, null).open()) {
            assertThatThrownBy(() ->
                            client.fencedBy(former::requireLease)
                                    .call(S3Request.of("DELETE", "b", "k")))
                    .hasMessageContaining("no longer runs");
        }
        JobRow late = read.withState(JobState.FINISHED).withRevision(command());
        for (CommandId expected : List.of(read.revision(), job().revision())) {
            assertThat(
                            metadata.execute(
                                    new BucketCommand.SaveJob(
                                            late.revision(), "b", ID, expected, late)))
                    .isInstanceOf(BucketReply.BucketRejected.class);
        }
        former.join(Duration.ofMinutes(1));
        assertThat(job().lease().owner()).startsWith("second");
        assertThat(nextRun().metadata().execute(write)).isInstanceOf(BucketReply.BucketDone.class);
    }

    @Test
    void aRecoveryFencesEachRunAndStartsAnother() throws Exception {
        var _ = nextRun();
        Callable<Boolean> restarts =
                () -> {
                    first.poll();
                    return !runs.isEmpty();
                };
        placement.recover(1);
        await().atMost(Duration.ofMinutes(1)).until(restarts);
        JobRun former = nextRun();
        placement.recover(2);

        var write =
                new BucketCommand.ConfigureBucket(
                        command(), "b", BucketSetting.TAGGING, Bytes.EMPTY, 0, bucket);
        assertThatThrownBy(() -> former.metadata().execute(write))
                .hasMessageContaining("was recovered");
        assertThat(metadata.setting("b", BucketSetting.TAGGING)).isEmpty();
        await().atMost(Duration.ofMinutes(1)).until(restarts);
        assertThat(nextRun().metadata().execute(write)).isInstanceOf(BucketReply.BucketDone.class);
    }

    @Test
    void aWritingOwnerAndAnIdleOneKeepTheirJob() throws Exception {
        JobRun run = nextRun();
        for (int i = 0; i < 5; i++) {
            pass(JobRun.LEASE);
            run.requireLease();
        }
        JobRow before = job();
        hasWork.set(false);
        for (int i = 0; i < 5; i++) {
            pass(JobRun.LEASE);
        }
        assertThat(job()).isEqualTo(before);
        assertThat(before.lease().epoch()).isOne();
    }

    @Test
    void anotherWorkerResumesAtTheCursorAfterAnOutage() {
        steps.add(() -> Optional.of(Duration.ZERO));
        steps.add(() -> {
            throw new MetadataUnavailableException("away");
        });
        awaitRelease();
        first.poll();
        assertThat(job().progress().problem()).isEqualTo("retrying: away");
        assertThat(job().lease().owner()).isEmpty();
        steps.add(Optional::empty);
        second.poll();
        awaitRelease();
        assertThat(
                        List.of(
                                job().state(),
                                job().progress().count(),
                                job().progress().problem(),
                                job().secret()))
                .containsExactly(JobState.FINISHED, 2L, "", "");
    }

    @Test
    void aPermanentFailureEndsTheJob() {
        steps.add(() -> {
            throw new OperatorException("why");
        });
        awaitRelease();
        assertThat(List.of(job().state(), job().progress().problem()))
                .containsExactly(JobState.FAILED, "why");
    }

    @Test
    void theOutcomeOfAReplacedRunIsDiscarded() {
        JobRow again = JobRow.of(job().spec());
        assertThatThrownBy(() -> store.start(again)).hasMessageContaining("has not ended");
        store.update(ID, job -> job.withState(JobState.CANCELLED));
        store.start(again);
        steps.add(Optional::empty);
        awaitRelease();
        assertThat(List.of(job().state(), job().progress()))
                .containsExactly(JobState.RUNNING, again.progress());
    }

    @Test
    void aPauseStopsTheRun() throws Exception {
        JobRun run = nextRun();
        store.update(ID, job -> job.withState(JobState.PAUSED));
        first.poll();
        assertThatThrownBy(run::requireLease).hasMessageContaining("no longer runs");
        awaitRelease();
        second.poll();
        assertThat(List.of(job().state(), job().lease().epoch()))
                .containsExactly(JobState.PAUSED, 1L);
    }

    @Test
    void aSilentWorkerIsNotShownForAnyKind() {
        for (JobKind kind : JobKind.values()) {
            JobRow job =
                    JobRow.of(
                                    new JobSpec(
                                            kind.id("b"),
                                            kind,
                                            "b",
                                            bucket,
                                            "",
                                            "",
                                            "",
                                            0,
                                            "{}",
                                            false))
                            .withLease(new JobLease("w", 1, 0));
            assertThat(JobRun.worker(job, JobRun.LEASE.toMillis())).isEqualTo("w");
            assertThat(JobRun.worker(job, JobRun.LEASE.toMillis() + 1)).isEmpty();
        }
    }

    @Test
    void aJobEndsWithItsBucket() {
        JobRow old = job();
        metadata.deleteBucket("b", RequestOrigin.UNKNOWN);
        assertThat(metadata.job(ID)).isEmpty();
        metadata.execute(
                new BucketCommand.CreateBucket(
                        command(), "b", new BucketId(UUID.randomUUID()), "o", "", 0));
        assertThatThrownBy(() -> store.start(old)).hasMessageContaining("bucket was deleted");
    }

    private JobEngine engine(String name, Predicate<JobRow> isBusy) {
        return new JobEngine(
                metadata,
                name,
                kind -> new JobType(1, kind.isBuiltIn() ? _ -> false : isBusy, this::open),
                nowNs::get);
    }

    private JobWork open(JobRun run) {
        runs.add(run);
        AtomicLong count =
                new AtomicLong(JobStore.cursor(run.job(), Count.class).orElseThrow().count());
        return new JobWork() {
            @Override
            public Optional<Duration> step() throws InterruptedException {
                Optional<Duration> delay = steps.take().get();
                count.incrementAndGet();
                return delay;
            }

            @Override
            public Count cursor() {
                return new Count(count.get(), "");
            }
        };
    }

    private JobRun nextRun() throws InterruptedException {
        return Objects.requireNonNull(runs.poll(1, TimeUnit.MINUTES));
    }

    private void pass(Duration time) {
        nowNs.addAndGet(time.toNanos());
        second.poll();
    }

    private void awaitRelease() {
        await().atMost(Duration.ofMinutes(1)).until(() -> job().lease().owner().isEmpty());
    }

    private JobRow job() {
        return metadata.job(ID).orElseThrow();
    }

    private static CommandId command() {
        return new CommandId(UUID.randomUUID());
    }
}
