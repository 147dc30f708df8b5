package io.cyxcloud.events.integrity;

import io.cyxcloud.events.integrity.IntegrityEvent.LogDiverged;
import io.cyxcloud.events.integrity.IntegrityEvent.ReconcileFinished;
import io.cyxcloud.events.integrity.IntegrityEvent.ReconcileStarted;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The fold of {@link IntegrityEvent}s. Immutable.
 *
 * @param generation the newest generation that was started
 * @param reconciling whether its reconciliation is in progress or was interrupted
 * @param finding the first evidence that this generation diverged from the log; null if none
 * @param commandEnds those of its {@link ReconcileFinished}
 * @param recoveredMs the time of the latest reconciliation or resumption; 0 if there is none
 */
public record IntegrityState(
        long generation,
        boolean reconciling,
        @Nullable String finding,
        List<Long> commandEnds,
        long recoveredMs) {
    public static final IntegrityState INITIAL = new IntegrityState(0, false, null);

    /**
     * The number of records that stay in the topic when a generation starts. The state depends only
     * on the last {@link ReconcileStarted} and what follows it; the others are for operators.
     */
    public static final int RECORDS_KEPT = 1_000;

    public IntegrityState(long generation, boolean reconciling, @Nullable String finding) {
        this(generation, reconciling, finding, List.of(), 0);
    }

    /** Returns the state after an event. Events of a superseded generation have no effect. */
    public IntegrityState apply(IntegrityEvent event) {
        boolean current = event.generation() == generation;
        return switch (event) {
            case LogDiverged diverged ->
                    current && isIntact()
                            ? new IntegrityState(
                                    generation, false, diverged.finding(), commandEnds, recoveredMs)
                            : this;
            case ReconcileStarted started ->
                    started.generation() > generation
                            ? new IntegrityState(
                                    started.generation(), true, null, List.of(), recoveredMs)
                            : this;
            case IntegrityEvent.LogResumed resumed ->
                    current && !reconciling
                            ? new IntegrityState(
                                    generation, false, finding, commandEnds, resumed.atMs())
                            : this;
            case ReconcileFinished finished ->
                    current
                            ? new IntegrityState(
                                    generation,
                                    false,
                                    finding,
                                    finished.commandEnds(),
                                    finished.atMs())
                            : this;
        };
    }

    /** Returns whether derived records and state can be trusted to match the log. */
    public boolean isIntact() {
        return !reconciling && finding == null;
    }

    /** Returns the alert for operators; empty if the log is intact. */
    public Optional<Alert> alert() {
        if (reconciling) {
            return Optional.of(
                    new Alert(
                            AlertKind.LOG_DIVERGED,
                            true,
                            "metadata is paused for 'cyxcloud recover'. If that command was"
                                    + " interrupted, run it again"));
        }
        return Optional.ofNullable(finding)
                .map(evidence ->
                        new Alert(
                                AlertKind.LOG_DIVERGED,
                                true,
                                "the event log lost records ("
                                        + evidence
                                        + "). Shard deletion has stopped and writes may fail. Run"
                                        + " 'cyxcloud recover'"));
    }
}
