package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.thread.BackgroundThread;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link CheckpointLeader} on its own thread whenever this instance leads, and otherwise an
 * {@link ImageOwner}. Thread-safe.
 */
public final class CheckpointLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointLoop.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(30);
    private static final Duration STOP_MAX = Duration.ofSeconds(15);

    private record ScheduledTask(LeaderTask task, Activity activity) {}

    private final CheckpointContext context;
    private final BooleanSupplier isLeader;
    private final Lock working = new ReentrantLock(true);
    private final Activity following =
            new Activity("write checkpoint images", Duration.ZERO, Duration.ZERO, CHECK_INTERVAL);
    private final Activity leading =
            new Activity("lead the log's backup", Duration.ZERO, Duration.ZERO, BACKOFF_MAX);
    private final BackgroundThread thread = new BackgroundThread("checkpoint-leader");
    private volatile @Nullable CheckpointLeader leader;
    private @Nullable ImageOwner owner;
    private List<ScheduledTask> tasks = List.of();

    public CheckpointLoop(CheckpointContext context, BooleanSupplier isLeader) {
        this.context = context;
        this.isLeader = () -> !thread.isStopping() && isLeader.getAsBoolean();
    }

    /** Starts the thread, and returns this loop. */
    public CheckpointLoop start(List<LeaderTask> tasks) {
        this.tasks =
                tasks.stream()
                        .map(task ->
                                new ScheduledTask(
                                        task,
                                        new Activity(
                                                "run " + task.getClass().getSimpleName(),
                                                Duration.ZERO,
                                                CHECK_INTERVAL,
                                                BACKOFF_MAX)))
                        .toList();
        thread.start(this::run);
        return this;
    }

    /** Waits for the work in progress, which may still store rows that it read before a purge. */
    public void awaitEarlierWrites() throws InterruptedException {
        working.lockInterruptibly();
        working.unlock();
    }

    /** Returns the status; empty unless this instance leads. */
    public Optional<CheckpointStatus> status() {
        return Optional.ofNullable(leader).map(CheckpointLeader::status);
    }

    /** Abandons the work in progress, which the next leader repeats. */
    @Override
    public void close() {
        if (!thread.interrupt(STOP_MAX)) {
            LOG.warn("The checkpoint leader did not stop within {}", STOP_MAX);
        }
    }

    private void run() throws InterruptedException {
        try {
            while (!thread.isStopping()) {
                if (!work()) {
                    Thread.sleep(CHECK_INTERVAL);
                }
            }
        } finally {
            var _ = Thread.interrupted(); // Kafka's clients do not close on an interrupted thread.
            endTerm();
            closeOwner();
        }
    }

    private boolean work() throws InterruptedException {
        working.lockInterruptibly();
        try {
            if (isLeader.getAsBoolean()) {
                return leading.isDue() && leading.run(this::lead);
            }
            endTerm();
            return !thread.isStopping() && following.run(this::follow);
        } finally {
            working.unlock();
        }
    }

    private void follow() throws IOException, InterruptedException {
        if (owner == null) {
            owner =
                    new ImageOwner(
                            context.openChannel(),
                            log -> new LogBackup(context.files(), log, context.written()),
                            context.files().diskFiles(),
                            context.imageResources(),
                            context.isOwn().and(_ -> !isLeader.getAsBoolean()));
        }
        owner.poll();
    }

    private void closeOwner() {
        ImageOwner closed = owner;
        owner = null;
        if (closed != null) {
            closed.close();
        }
    }

    private void lead() throws InterruptedException {
        CheckpointLeader current = leader;
        if (current == null) {
            closeOwner();
            leader = new CheckpointLeader(context, isLeader, _ -> {});
        } else if (!current.poll()) {
            endTerm();
        } else {
            for (ScheduledTask one : tasks) {
                if (one.activity.isDue() && isLeader.getAsBoolean()) {
                    var _ = one.activity.run(() -> one.task.run(current));
                }
            }
        }
    }

    private void endTerm() {
        CheckpointLeader ended = leader;
        leader = null;
        if (ended != null) {
            try (ended) {
                tasks.forEach(one -> one.task.reset());
            } catch (RuntimeException e) {
                LOG.warn("Cannot close the checkpoint leader's clients: {}", e.toString());
            }
        }
    }
}
