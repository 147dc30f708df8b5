package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.LogIdentity;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.checkpoint.core.CheckpointStage;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One term of the instance that backs up, checkpoints and truncates the log. It schedules the work,
 * serves requests and publishes the status. A failing activity is retried with a backoff, and does
 * not hold up the others. A method that fails has lost nothing and can be called again. Blocking,
 * and confined to one thread, except {@link #status}.
 */
public final class CheckpointLeader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointLeader.class);

    /** Lets the disks register after a restart of the cluster. */
    private static final Duration FIRST_STEP_DELAY = Duration.ofSeconds(5);

    /** Each status wakes the disks. The alert on the recovery point allows twice this time. */
    private static final Duration STATUS_INTERVAL_MAX = Duration.ofMinutes(5);

    private static final Duration CHECKPOINT_BACKOFF_MAX = Duration.ofMinutes(10);

    private final CheckpointContext context;
    private final BooleanSupplier isLeader;
    private final Consumer<CheckpointStage> listener;
    private final CloseableStack parts = new CloseableStack();
    private final LogIdentity identity;
    private final LogId log;
    private final TruncatedTopics topics;
    private final StepWriter steps;
    private final Truncation truncation;
    private final CheckpointCycle cycle;
    private final CheckpointRequests requests;
    private final Activity stepping;
    private final Activity checkpointing;
    private final Activity configuring;

    private volatile CheckpointStatus status;
    private CheckpointStatus published = CheckpointStatus.NONE;
    private String activity = "";
    private long publishedNs = System.nanoTime();
    private boolean configured;

    /**
     * Begins a term. Contacts only the brokers.
     *
     * @param isLeader checked between files and stages; work stops once it is false
     * @param listener called before each stage; if it throws, the checkpoint is abandoned there
     * @throws OperatorException if the log is not intact
     */
    public CheckpointLeader(
            CheckpointContext context, BooleanSupplier isLeader, Consumer<CheckpointStage> listener)
            throws InterruptedException {
        this.context = context;
        this.isLeader = isLeader;
        this.listener = listener;
        try {
            KafkaAccess kafka = context.kafka();
            Admin admin = Admin.create(kafka.with(Map.of("client.id", "cyxcloud-checkpoints")));
            var _ = parts.<AutoCloseable>add(() -> admin.close(Duration.ZERO));
            identity = new LogIdentity(kafka, admin);
            log = identity.current();
            try (CheckpointClient client = new CheckpointClient(kafka)) {
                status = client.status();
            }
            topics = new TruncatedTopics(kafka, admin);
            LogBackup backup = new LogBackup(context.files(), log, context.written());
            steps = parts.add(new StepWriter(kafka, backup, topics, status));
            truncation = new Truncation(context, topics, identity, log, status.purgedBeforeMs());
            cycle =
                    new CheckpointCycle(
                            context, admin, topics, backup, steps, truncation, new Stages());
            cycle.verified().resumeScrub(status.scrubbedMs());
            requests = parts.add(new CheckpointRequests(kafka, status.requestsDoneBefore()));
        } catch (InterruptedException | RuntimeException e) {
            parts.close();
            throw e;
        }
        Duration every = context.config().backupEvery();
        Duration delay = firstDelay(log.generation(), status, every);
        stepping = new Activity("back up the log", delay, every, every);
        checkpointing = new Activity("checkpoint the log", delay, every, CHECKPOINT_BACKOFF_MAX);
        configuring =
                new Activity("configure the topics", Duration.ZERO, every, CHECKPOINT_BACKOFF_MAX);
    }

    /**
     * Waits up to half a second for a request, and then does the work that is due.
     *
     * @return false if the log was replaced or has more partitions, which ends this term
     */
    public boolean poll() throws InterruptedException {
        if (hasGrown()) {
            return false;
        }
        if (requests.poll()) {
            checkpointing.hurry();
        }
        boolean due = stepping.isDue() || checkpointing.isDue();
        if (!configured && configuring.isDue()) {
            configured = configuring.run(this::applyTopicSettings);
            due = true;
        }
        if (!due && !isStatusDue()) {
            return true;
        }
        if (!identity.current().equals(log)) {
            return false;
        }
        if (stepping.isDue()) {
            var _ = stepping.run(steps::saveChanges);
        }
        if (checkpointing.isDue()) {
            var _ = checkpointing.run(this::serve);
        }
        publish("");
        return true;
    }

    /** Writes a checkpoint now, and removes what {@code log.retention} allows. */
    public void checkpoint() throws IOException, InterruptedException {
        cycle.checkpoint();
    }

    /** Moves the recovery point to the present. */
    public void step() throws IOException, InterruptedException {
        requireLeader();
        steps.saveChanges();
    }

    /**
     * Writes two checkpoints, truncates all topics behind them regardless of {@code log.retention},
     * and deletes all earlier checkpoints and steps.
     *
     * @return the names of the deleted files
     */
    public List<String> purge() throws IOException, InterruptedException {
        List<String> deleted = cycle.purge(true);
        cycle.measure();
        publish("");
        return deleted;
    }

    /** Deletes the obsolete files that a late writer has added since {@link #purge}. */
    public void deleteLateFiles() throws IOException, InterruptedException {
        cycle.deleteLateFiles();
        publish("");
    }

    /** Returns the id of this term's log. Throws if that has lost records or was replaced. */
    public LogId intactLog() throws InterruptedException {
        truncation.requireSameLog();
        return log;
    }

    /** Sets the segment age and size of the truncated topics to their normal values. */
    public void applyTopicSettings() throws InterruptedException {
        topics.applySettings(context.schedule());
    }

    /** See {@link CheckpointContext#stableSinceMs}. */
    public OptionalLong stableSinceMs() {
        return context.stableSinceMs().get();
    }

    /** Returns the latest status. Thread-safe. */
    public CheckpointStatus status() {
        return status;
    }

    @Override
    public void close() {
        parts.close();
    }

    /**
     * Only a cluster's first leader waits a whole interval, or restarts would put off the backup.
     */
    static Duration firstDelay(long generation, CheckpointStatus before, Duration every) {
        boolean isFirst = generation == 0 && before.atMs() == 0;
        return isFirst ? every : Collections.min(List.of(every, FIRST_STEP_DELAY));
    }

    private void serve() throws IOException, InterruptedException {
        cycle.measure();
        if (!requests.isPending()) {
            cycle.maintain();
            return;
        }
        if (requests.wantsTruncation()) {
            var _ = cycle.purge(false);
        } else {
            cycle.checkpoint();
        }
        steps.saveChanges();
        cycle.measure();
        requests.complete();
        published = CheckpointStatus.NONE; // the requester waits for the next status
    }

    private void requireLeader() {
        if (!isLeader.getAsBoolean()) {
            throw new OperatorException("this instance no longer leads");
        }
        if (hasGrown()) {
            throw new OperatorException("the partition count has changed");
        }
    }

    private boolean hasGrown() {
        return context.log().partitionCount(Topics.OBJECT_COMMANDS)
                > topics.of(Topics.OBJECT_COMMANDS).size();
    }

    private void publish(String newActivity) throws InterruptedException {
        activity = newActivity;
        CheckpointStatus before = status;
        LogGrowth growth = cycle.growth();
        Optional<CheckpointManifest> newest = cycle.newest();
        Optional<Activity> failing =
                Stream.of(stepping, checkpointing, configuring)
                        .filter(one -> one.failingSinceMs() > 0)
                        .findFirst();
        status =
                new CheckpointStatus(
                        System.currentTimeMillis(),
                        activity,
                        requests.doneBefore(),
                        cycle.hasBase() ? steps.recoveryPointMs() : before.recoveryPointMs(),
                        steps.changedMs(),
                        newest.map(CheckpointManifest::number).orElse(before.checkpointNumber()),
                        newest.map(CheckpointManifest::createdMs).orElse(before.checkpointMs()),
                        newest.map(CheckpointManifest::sizeBytes).orElse(before.checkpointBytes()),
                        growth.logBytes() > 0 ? growth.logBytes() : before.logBytes(),
                        context.config().retentionSize().bytes(),
                        truncation.purgedBeforeMs(),
                        failing.map(Activity::failure).orElse(""),
                        failing.map(Activity::failingSinceMs).orElse(0L),
                        cycle.verified().scrubbedMs(),
                        growth.seenBytes());
        if (isLeader.getAsBoolean() && (isStatusDue() || !status.repeats(published))) {
            var _ = CheckpointClient.append(context.log(), status);
            published = status;
            publishedNs = System.nanoTime();
        }
    }

    private boolean isStatusDue() {
        return System.nanoTime() - publishedNs >= STATUS_INTERVAL_MAX.toNanos();
    }

    private final class Stages implements Progress {
        @Override
        public void enter(CheckpointStage stage) throws InterruptedException {
            requireLeader();
            listener.accept(stage);
            LOG.debug("Checkpoint stage {}", stage);
            publish(stage.activity());
        }

        @Override
        public void proceed() throws InterruptedException {
            requireLeader();
            if (cycle.measureIfDue()) {
                publish(activity); // Gateways slow writes if this work falls behind.
            }
            if (stepping.isDue()) {
                var _ = stepping.run(steps::saveChanges);
                publish(activity);
            }
        }
    }
}
