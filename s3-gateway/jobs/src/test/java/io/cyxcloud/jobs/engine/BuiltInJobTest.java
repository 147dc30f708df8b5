package io.cyxcloud.jobs.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobProgress;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs two engines on the production fold. Only the test advances their clocks. */
class BuiltInJobTest {
    private static final String ID = JobKind.PACKING.id("");
    private static final Duration PERIOD = Duration.ofMillis(1);

    private final Metadata metadata = new InMemoryPlacement().metadata();
    private final JobStore store = new JobStore(metadata);
    private final AtomicLong nowMs = new AtomicLong(1_000_000);
    private final AtomicLong probeCount = new AtomicLong();
    private final AtomicBoolean hasWork = new AtomicBoolean();
    private final AtomicReference<String> failure = new AtomicReference<>("");

    /** The client of each pass that has begun. A pass ends when it gets a count. */
    private final BlockingQueue<Metadata> passes = new LinkedBlockingQueue<>();

    private final BlockingQueue<Long> counts = new LinkedBlockingQueue<>();
    private final JobEngine first = engine("first");
    private final JobEngine second = engine("second");

    @AfterEach
    void close() {
        first.close();
        second.close();
    }

    @Test
    void idleJobsExistAndCostOneProbePerPeriod() {
        first.poll();
        List<JobRow> created = store.list("").toList();
        assertThat(created)
                .extracting(JobRow::id)
                .containsExactly("inventory", "packing", "transitions");

        for (int i = 1; i <= 3; i++) {
            pass(JobRun.LEASE, first);
            first.poll();
            assertThat(probeCount).hasValue(i);
        }
        assertThat(store.list("")).isEqualTo(created);

        store.remove(ID);
        second.poll();
        assertThat(job().state()).isEqualTo(JobState.RUNNING);
    }

    @Test
    void jobsOfOneKindSpreadOverTheWorkers() {
        hasWork.set(true);
        for (int i = 0; i < 7; i++) {
            store.start(BuiltInJob.row(JobKind.PACKING, ID + "/" + i, 0));
        }
        for (int i = 0; i < 4; i++) {
            second.poll();
            first.poll();
        }
        assertThat(store.list(ID).map(job -> job.lease().owner()))
                .hasSize(8)
                .doesNotContain("")
                .filteredOn(owner -> owner.startsWith("first"))
                .hasSize(4);
    }

    @Test
    void aJobHasAnOwnerOnlyWhileItHasWork() throws Exception {
        var _ = begin();
        assertThat(job().lease().owner()).startsWith("first");
        hasWork.set(false);
        counts.add(7L);

        await().atMost(Duration.ofMinutes(1)).until(() -> job().lease().owner().isEmpty());
        assertThat(job().state()).isEqualTo(JobState.RUNNING);
        assertThat(job().progress().count()).isEqualTo(7);
    }

    @Test
    void aFormerOwnersPassCannotSendCommands() throws Exception {
        Metadata former = begin();
        // A renewal in real time restarts the wait.
        await().atMost(Duration.ofMinutes(1))
                .until(() -> {
                    pass(JobRun.LEASE, second);
                    return job().lease().epoch() == 2;
                });

        var command =
                new BucketCommand.CreateBucket(
                        new CommandId(UUID.randomUUID()),
                        "b",
                        new BucketId(UUID.randomUUID()),
                        "o",
                        "",
                        0);
        assertThatThrownBy(() -> former.execute(command)).hasMessageContaining("no longer runs");
    }

    @Test
    void aFailureIsShownUntilNoWorkIsLeft() throws Exception {
        failure.set("too few disks");
        var _ = begin();
        counts.add(0L);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> job().progress().summary().equals("retrying: too few disks"));

        hasWork.set(false);
        counts.add(0L);
        await().atMost(Duration.ofMinutes(1)).until(() -> job().lease().owner().isEmpty());
        assertThat(job().progress().summary()).isEmpty();
    }

    @Test
    void aFormerOwnersFailureIsClearedIfNoWorkIsLeft() {
        first.poll();
        String cursor = Json.text(new BuiltInJob.Position(0, 0, 0, 0, "old"));
        var _ = store.update(ID, job -> job.withProgress(JobProgress.startingAt(cursor)));

        await().atMost(Duration.ofMinutes(1))
                .until(() -> {
                    pass(PERIOD, second);
                    return BuiltInJob.Position.of(job()).failure().isEmpty();
                });
        assertThat(passes).isEmpty();
    }

    @Test
    void aPassSetsAndClearsTheFailureDuringARest() {
        var resting = new BuiltInJob.Position(0, 0, 0, 60_000, "");
        var failed = resting.after(new BuiltInJob.Outcome(0, 0, false, "full"), 5_000, 5_000);
        assertThat(failed.summary()).isEqualTo("retrying: full");
        assertThat(failed.after(new BuiltInJob.Outcome(0, 0, false, ""), 10_000, 5_000))
                .isEqualTo(resting);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void futilePassesChangeTheCursorAboutOnceAMinute(boolean fails) {
        var at = new BuiltInJob.Position(0, 0, 0, 0, "");
        Set<BuiltInJob.Position> saved = new HashSet<>();
        for (long timeMs = 0; timeMs < 600_000; timeMs += 5_000) {
            String text = fails ? "failed at " + timeMs : "";
            at = at.after(new BuiltInJob.Outcome(0, 0, false, text), timeMs, 5_000);
            saved.add(at);
            assertThat(at.isResting(timeMs + 5_000)).isTrue();
        }
        assertThat(saved).hasSize(11);
        assertThat(at.isResting(660_000)).as("a dead owner is replaced").isFalse();
    }

    private Metadata begin() throws InterruptedException {
        hasWork.set(true);
        first.poll();
        first.poll();
        return Objects.requireNonNull(passes.poll(1, TimeUnit.MINUTES));
    }

    private void pass(Duration time, JobEngine engine) {
        nowMs.addAndGet(time.toMillis());
        engine.poll();
    }

    private JobEngine engine(String name) {
        var task =
                new BuiltInJob.Task() {
                    @Override
                    public boolean hasWork(Metadata client, long doneMs) {
                        probeCount.incrementAndGet();
                        return hasWork.get();
                    }

                    @Override
                    public BuiltInJob.Outcome run(Metadata fenced, long doneMs)
                            throws InterruptedException {
                        passes.add(fenced);
                        return new BuiltInJob.Outcome(counts.take(), 0, false, failure.get());
                    }
                };
        JobType packing =
                BuiltInJob.type(task, PERIOD, metadata, () -> Instant.ofEpochMilli(nowMs.get()));
        JobType idle = JobType.continuous(_ -> false, packing.opener());
        return new JobEngine(
                metadata,
                name,
                kind -> kind == JobKind.PACKING ? packing : idle,
                () -> TimeUnit.MILLISECONDS.toNanos(nowMs.get()));
    }

    private JobRow job() {
        return metadata.job(ID).orElseThrow();
    }
}
