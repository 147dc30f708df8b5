package io.cyxcloud.placement.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.integrity.IntegrityEvent.LogDiverged;
import io.cyxcloud.events.integrity.IntegrityState;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.IntegrityView;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.integrity.DerivedTopics;
import io.cyxcloud.placement.integrity.LogMonitor;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.LogEvidence;
import io.cyxcloud.placement.store.live.KafkaChangelogs;
import io.cyxcloud.placement.store.live.KafkaChangelogs.Turn;
import io.cyxcloud.placement.store.live.LiveStores;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsMetadata;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the Kafka Streams application for the current generation of the metadata. It monitors the
 * log and publishes findings, stops the folds during a reconciliation, and restarts them with empty
 * stores afterwards. This work runs on a dedicated thread. The methods are thread-safe.
 */
final class FoldSupervisor implements AutoCloseable {
    /**
     * The file in the state directory that records the stores' generation. A missing file means 0.
     */
    private static final String GENERATION_FILE = "generation";

    private static final Duration STEP_EVERY = Duration.ofMillis(500);
    private static final Duration CHECK_EVERY = Duration.ofSeconds(5);

    /** After this many checks without new evidence or a failure, most checks are skipped. */
    private static final int QUIET_CHECKS_MIN = 4;

    private static final int QUIET_CHECKS_PER_RUN = 6;

    private static final Duration DRAIN = Duration.ofMillis(150);
    private static final Duration STOP_MAX = Duration.ofSeconds(15);
    private static final Logger LOG = LoggerFactory.getLogger(FoldSupervisor.class);

    private final KafkaAccess kafka;
    private final EventLog log;
    private final LogEvidence evidence;
    private final Path stateDir;
    private final LiveStores stores;
    private final KafkaChangelogs changelogs;
    private final Supplier<KafkaStreams> newStreams;
    private final Semaphore wake = new Semaphore(0);
    private final IntegrityView integrity;
    private final BackgroundThread thread = new BackgroundThread("fold-supervisor");
    private volatile @Nullable KafkaStreams streams;

    // confined to the supervisor thread once it has started
    private @Nullable LogMonitor monitor;
    private long generation;
    private long nextCheckNs;
    private List<Map<TopicPartition, ?>> checkedEvidence = List.of();
    private long quietChecks;
    private boolean published;
    private String lastFailure = "";

    /**
     * Reads the log's integrity state. Nothing is folded before {@link #start}.
     *
     * @param newStreams creates an application that is not yet started
     */
    FoldSupervisor(
            KafkaAccess kafka,
            EventLog log,
            LogEvidence evidence,
            Path stateDir,
            LiveStores stores,
            KafkaChangelogs changelogs,
            Supplier<KafkaStreams> newStreams) {
        this.kafka = kafka;
        this.log = log;
        this.evidence = evidence;
        this.stateDir = stateDir;
        this.stores = stores;
        this.changelogs = changelogs;
        this.newStreams = newStreams;
        this.integrity = new IntegrityView(kafka, _ -> wake.release());
    }

    /** Starts the folds, unless a reconciliation is in progress. */
    void start() {
        follow(integrity.state());
        thread.start(this::run);
    }

    /** Returns the group's assignment; empty while the folds do not run. */
    Collection<StreamsMetadata> group() {
        KafkaStreams running = streams;
        return running != null && running.state().isRunningOrRebalancing()
                ? running.metadataForAllStreamsClients()
                : List.of();
    }

    /** Returns whether the folds are stopped for a reconciliation. */
    boolean isPaused() {
        return streams == null;
    }

    /** Returns the reason why the folds do not run normally; empty if they do. */
    Optional<String> problem() {
        KafkaStreams running = streams;
        if (running == null) {
            return Optional.of("its folds are paused until 'cyxcloud recover' has finished");
        }
        KafkaStreams.State state = running.state();
        return state == KafkaStreams.State.RUNNING
                ? Optional.empty()
                : Optional.of("its folds are " + state);
    }

    /**
     * Ends the folds through {@code stop}, which need not wait for them. Call {@link #close} next.
     */
    void abandon(Consumer<KafkaStreams> stop) {
        thread.stop(Duration.ZERO);
        KafkaStreams running = streams;
        streams = null;
        if (running != null) {
            stop.accept(running);
        }
    }

    /**
     * Leaves the partitions to other instances, with nothing slow between the last command and
     * that.
     */
    void handOver() {
        thread.interrupt(STOP_MAX);
        drain();
        stopFolds();
    }

    /**
     * Applies no more commands, and gives clients time to fetch the outcomes of the last ones. The
     * next owner could not tell all of them.
     */
    private void drain() {
        KafkaStreams running = streams;
        if (running != null && running.state() == KafkaStreams.State.RUNNING) {
            running.pause();
            try {
                Thread.sleep(DRAIN);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void close() {
        thread.interrupt(STOP_MAX);
        stopFolds();
        integrity.close();
    }

    private void run() {
        while (!thread.isStopping()) {
            try {
                var _ = wake.tryAcquire(STEP_EVERY.toMillis(), TimeUnit.MILLISECONDS);
                step();
            } catch (InterruptedException e) {
                break;
            } catch (ExecutionException | IOException | RuntimeException e) {
                String failure = e.getClass().getName();
                if (!thread.isStopping() && !failure.equals(lastFailure)) {
                    LOG.warn("Cannot check the integrity of the log; retrying: {}", e.toString());
                }
                lastFailure = failure;
            }
        }
        var _ = Thread.interrupted(); // Kafka's clients do not close on an interrupted thread
        closeMonitor();
    }

    private void step() throws ExecutionException, IOException, InterruptedException {
        IntegrityState state = integrity.state();
        follow(state);
        if (streams == null) {
            return;
        }
        Optional<String> finding = evidence.finding();
        if (finding.isPresent() && state.isIntact() && !published) {
            changelogs.requireSameLog(); // a reconciliation cannot bring a whole log back
            var event = new LogDiverged(generation, finding.get(), System.currentTimeMillis());
            var _ = log.append(Topics.LOG_INTEGRITY, RecordKeys.ofText("diverged"), event).get();
            published = true;
        }
        if (monitor == null) {
            monitor = new LogMonitor(kafka, PlacementService.applicationId(), evidence);
        }
        if (System.nanoTime() - nextCheckNs >= 0) {
            nextCheckNs = System.nanoTime() + CHECK_EVERY.toNanos();
            if (isCheckNeeded()) {
                monitor.checkAll();
                lastFailure = "";
            }
        }
        monitor.checkOpenedTasks();
    }

    /** Folds that neither read nor write cannot delete anything, so a loss is less urgent. */
    private boolean isCheckNeeded() {
        List<Map<TopicPartition, ?>> current =
                List.of(evidence.consumed(), evidence.acknowledged());
        boolean isQuiet =
                current.equals(checkedEvidence) && lastFailure.isEmpty() && problem().isEmpty();
        checkedEvidence = current;
        quietChecks = isQuiet ? quietChecks + 1 : 0;
        return quietChecks < QUIET_CHECKS_MIN || quietChecks % QUIET_CHECKS_PER_RUN == 0;
    }

    /** Makes this instance match the cluster's state. */
    private synchronized void follow(IntegrityState state) {
        if (streams != null && (state.reconciling() || state.generation() != generation)) {
            LOG.warn("Stopping the folds for a reconciliation of the log");
            stopFolds();
            closeMonitor();
        }
        if (streams == null && !state.reconciling() && !thread.isStopping()) {
            generation = state.generation();
            published = false;
            nextCheckNs = System.nanoTime();
            evidence.reset();
            evidence.setRecoveredPartitionCount(state.commandEnds().size());
            Optional.ofNullable(state.finding()).ifPresent(evidence::report);
            changelogs.setTurns(turns(state.commandEnds()));
            streams = startFolds();
        }
        if (state.finding() != null) {
            // a finding by another instance suspends deletion here too
            evidence.report(state.finding());
        }
    }

    /**
     * When a growth is folded again, a partition waits for those from which it has its keys. It
     * could otherwise release a stream before they reference it.
     */
    private Map<TopicPartition, Turn> turns(List<Long> commandEnds) {
        String group = PlacementService.applicationId();
        String changelog = DerivedTopics.changelog(group, AggregateKind.OBJECTS.store());
        int initialCount =
                commandEnds.isEmpty() ? 0 : log.partitionCount(Topics.WITH_INITIAL_COUNT);
        Map<TopicPartition, Turn> turns = new HashMap<>();
        for (int child = initialCount; child < commandEnds.size(); child++) {
            Map<TopicPartition, Long> ends = new HashMap<>();
            for (int p = 0; p < child; p++) {
                if (Topics.isAncestor(p, child, initialCount)) {
                    ends.put(
                            new TopicPartition(Topics.OBJECT_COMMANDS.name(), p),
                            commandEnds.get(p));
                }
            }
            turns.put(new TopicPartition(changelog, child), new Turn(group, ends));
        }
        return turns;
    }

    private KafkaStreams startFolds() {
        KafkaStreams created = newStreams.get();
        Path file = stateDir.resolve(GENERATION_FILE);
        try {
            String stored = Files.exists(file) ? Files.readString(file, ISO_8859_1).strip() : "0";
            if (!stored.equals(String.valueOf(generation))) {
                LOG.info("Rebuilding the stores from the log for generation {}", generation);
                created.cleanUp();
                stores.deleteAll();
                DurableFiles.createParents(file);
                DurableFiles.replace(file, generation + "\n");
            }
            stores.start();
            created.start();
            return created;
        } catch (IOException e) {
            created.close(Duration.ZERO);
            throw new UncheckedIOException(e);
        } catch (RuntimeException e) {
            created.close(Duration.ZERO);
            throw e;
        }
    }

    private synchronized void stopFolds() {
        KafkaStreams running = streams;
        // leaving the group spares the other instances the session timeout
        if (running != null
                && !running.close(
                        CloseOptions.timeout(STOP_MAX)
                                .withGroupMembershipOperation(
                                        GroupMembershipOperation.LEAVE_GROUP))) {
            LOG.warn("The stream threads did not stop within {}", STOP_MAX);
        }
        streams = null;
        stores.stop();
    }

    private void closeMonitor() {
        if (monitor != null) {
            monitor.close();
            monitor = null;
        }
    }
}
