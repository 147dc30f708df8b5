package io.cyxcloud.backup.purge;

import io.cyxcloud.backup.checkpoint.CheckpointLeader;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.purge.core.RemnantReport;
import io.cyxcloud.events.purge.PurgeEvent.DisksSearched;
import io.cyxcloud.events.purge.PurgeEvent.InstanceReported;
import io.cyxcloud.events.purge.PurgeEvent.PurgeFinished;
import io.cyxcloud.events.purge.PurgeEvent.StorePurgeRequested;
import io.cyxcloud.events.purge.PurgeState;
import io.cyxcloud.ingest.pack.PackStore;
import io.cyxcloud.placement.api.query.MetadataResponse.PurgesResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One purge pass. It removes from every disk all object data that could no longer be read when it
 * began, and so completes all purges that were pending then.
 *
 * <p>It stores no progress. Every stage can be repeated, and a purge stays pending until the last
 * one, so the next leader simply begins again. Confined to the leader's thread.
 */
final class Purge implements PassQueue.Pass {
    private enum Stage {
        /** The object partitions drop the rows that have left the history window. */
        HISTORY,
        /** Packs are compacted, and disks delete shards. Relocations precede the checkpoints. */
        SHARDS,
        /** Two new checkpoints replace the log and all earlier backup files. */
        LOG,
        /** The brokers delete their segment files. */
        SEGMENTS,
        /**
         * Every metadata instance ends its earlier writes to the backup, and rewrites its stores.
         */
        STORES,
        /** The leader deletes the files of those writes. */
        LATE_FILES,
        /** Disks delete the replaced backup files, and any pack that was written late. */
        FILES,
        /** After a recovery, disks delete uncommitted streams. That can take days. */
        UNPLACED,
        /** The disks are searched for shards without a record. */
        SEARCH,
        /** Disks delete unplaced streams, including those reported during the search. */
        REPORTED,
        /** The object partitions drop the completed purges. */
        COMPLETION,
        DONE
    }

    private static final List<Stage> STAGES = List.of(Stage.values());

    private final PurgeContext context;
    private final StorePurgeAgent agent;
    private final Consumer<String> progress;
    private final long requestOffset;
    private final List<PurgesResponse> purges;
    private final LostWrites lost;
    private final long beganNs = System.nanoTime();
    private Stage stage = Stage.HISTORY;
    private boolean mayHaveLostWrites = true;
    private long purgeMs;
    private long storeRequestOffset;
    private @Nullable RemnantWait remnants;
    private @Nullable SegmentRemoval segments;

    /**
     * Begins a purge pass.
     *
     * @param progress receives the cause of a wait that blocks
     * @param requestOffset the latest operator's request; -1 for none
     * @param purges the pending purges, by object partition
     */
    Purge(
            PurgeContext context,
            StorePurgeAgent agent,
            Consumer<String> progress,
            long requestOffset,
            List<PurgesResponse> purges) {
        this.context = context;
        this.agent = agent;
        this.progress = progress;
        this.requestOffset = requestOffset;
        this.purges = purges;
        // Consent from before this pass may concern the writes that an earlier recovery lost.
        this.lost =
                new LostWrites(
                        new LiveDisks(context),
                        () -> state().forgottenOffset() > storeRequestOffset,
                        System::nanoTime);
    }

    @Override
    public Optional<String> erase(CheckpointLeader leader)
            throws IOException, InterruptedException {
        return advance(leader, Stage.UNPLACED);
    }

    @Override
    public Optional<String> finish(CheckpointLeader leader)
            throws IOException, InterruptedException {
        LogId log = leader.intactLog();
        mayHaveLostWrites = log.generation() > 0 && !log.toString().equals(state().searchedLog());
        return advance(leader, Stage.DONE);
    }

    private Optional<String> advance(CheckpointLeader leader, Stage end)
            throws IOException, InterruptedException {
        while (stage.compareTo(end) < 0) {
            Optional<String> waitingFor =
                    switch (stage) {
                        case HISTORY -> dropExpiredHistory();
                        case SHARDS -> awaitShards(leader);
                        case LOG -> replaceLog(leader);
                        case SEGMENTS -> awaitSegments();
                        case STORES -> awaitStores();
                        case LATE_FILES -> {
                            leader.deleteLateFiles();
                            yield Optional.empty();
                        }
                        case FILES ->
                                System.nanoTime() - beganNs < PackStore.HOLD_MAX.toNanos()
                                        ? Optional.of("packs that are still being written")
                                        : awaitShards(leader);
                        case UNPLACED -> mayHaveLostWrites ? awaitShards(leader) : Optional.empty();
                        case SEARCH -> lost.search(context.map().get());
                        case REPORTED -> awaitReported(leader);
                        case COMPLETION -> complete();
                        case DONE -> Optional.empty();
                    };
            if (waitingFor.isPresent()) {
                return waitingFor;
            }
            remnants = null;
            stage = STAGES.get(STAGES.indexOf(stage) + 1);
        }
        return Optional.empty();
    }

    @Override
    public boolean missesPurges(Duration ageMin) {
        if (System.nanoTime() - beganNs < ageMin.toNanos()) {
            return false;
        }
        List<PurgesResponse> now = context.pending(false);
        return IntStream.range(0, purges.size())
                .anyMatch(p -> now.get(p).lastOffset() > purges.get(p).lastOffset());
    }

    @Override
    public long requestOffset() {
        return requestOffset;
    }

    @Override
    public void close() {
        if (segments != null) {
            segments.close();
            segments = null;
        }
    }

    private Optional<String> dropExpiredHistory() throws InterruptedException {
        var _ = context.advance();
        List<PurgesResponse> partitions = context.pending(true);
        purgeMs = partitions.stream().mapToLong(PurgesResponse::logMs).max().orElseThrow();
        return waitIf(
                partitions.stream().anyMatch(PurgesResponse::hasExpiredHistory),
                "expired history to be dropped");
    }

    private Optional<String> awaitShards(CheckpointLeader leader)
            throws IOException, InterruptedException {
        boolean isLate = stage.compareTo(Stage.UNPLACED) >= 0;
        // A recovery may have kept the placement of a long upload, and lost its commit.
        long leaseMs =
                isLate && mayHaveLostWrites
                        ? context.leaseMs()
                        : Math.min(PackStore.LEASE_MS_MAX, context.leaseMs());
        if (remnants == null) {
            remnants = new RemnantWait(context, purgeMs, leaseMs, isLate ? lost : null);
        }
        return remnants.poll(leader, mayHaveLostWrites);
    }

    private Optional<String> awaitReported(CheckpointLeader leader)
            throws IOException, InterruptedException {
        Optional<String> waitingFor = awaitShards(leader);
        if (waitingFor.isEmpty() && mayHaveLostWrites) {
            var _ =
                    PurgeContext.append(
                            context.log(), new DisksSearched(leader.intactLog().toString()));
        }
        return waitingFor;
    }

    private PurgeState state() {
        return Objects.requireNonNull(agent.state());
    }

    private Optional<String> replaceLog(CheckpointLeader leader)
            throws IOException, InterruptedException {
        close();
        SegmentRemoval removal = new SegmentRemoval(context);
        segments = removal;
        try {
            List<Integer> lagging = removal.laggingBrokers();
            if (!lagging.isEmpty()) {
                close();
                return Optional.of("the log replicas of brokers " + lagging + " to be in sync");
            }
            progress.accept("two new checkpoints, and the truncation of the log");
            removal.truncate(leader);
            storeRequestOffset = PurgeContext.append(context.log(), new StorePurgeRequested());
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
        return Optional.empty();
    }

    private Optional<String> awaitSegments() throws InterruptedException {
        SegmentRemoval removal = Objects.requireNonNull(segments);
        return switch (removal.poll()) {
            case WAITING -> Optional.of(removal.waitingFor());
            case UNCONFIRMED -> {
                stage = Stage.LOG;
                yield Optional.of(removal.waitingFor() + "; trying again");
            }
            case DONE -> {
                close();
                yield Optional.empty();
            }
        };
    }

    private Optional<String> awaitStores() {
        PurgeState state = agent.state();
        if (state == null
                || state.storeRequestOffset() < storeRequestOffset
                || !agent.isListedIn(state)) {
            return Optional.of("the metadata instances to purge their stores");
        }
        List<InstanceReported> unpurged = state.unpurged(storeRequestOffset);
        return waitIf(!unpurged.isEmpty(), RemnantReport.describeInstances(unpurged));
    }

    private Optional<String> complete() throws InterruptedException {
        var _ = context.advance(_ -> 0, p -> purges.get(p).lastOffset());
        List<PurgesResponse> left = context.pending(false);
        if (IntStream.range(0, left.size())
                .anyMatch(p -> left.get(p).hasPendingUpTo(purges.get(p).lastOffset()))) {
            return Optional.of("the completion to be recorded");
        }
        long count = purges.stream().mapToLong(PurgesResponse::count).sum();
        var _ = PurgeContext.append(context.log(), new PurgeFinished(requestOffset, count));
        return Optional.empty();
    }

    private static Optional<String> waitIf(boolean condition, String waitingFor) {
        return condition ? Optional.of(waitingFor) : Optional.empty();
    }
}
