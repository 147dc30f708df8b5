package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.log.OnDemandPunctuator;
import io.cyxcloud.placement.store.Rows;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.apache.kafka.streams.processor.Cancellable;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.Punctuator;
import org.apache.kafka.streams.processor.api.ProcessingContext;

/**
 * The services that {@link FoldProcessor} provides to an {@link Aggregate}. Confined to the task's
 * thread.
 */
public final class FoldContext {
    private final ProcessingContext task;
    private final Rows rows;
    private final LogEvidence evidence;
    private final Consumer<Change<?>> applier;

    FoldContext(
            ProcessingContext task, Rows rows, LogEvidence evidence, Consumer<Change<?>> applier) {
        this.task = task;
        this.rows = rows;
        this.evidence = evidence;
        this.applier = applier;
    }

    public int partition() {
        return task.taskId().partition();
    }

    public Rows rows() {
        return rows;
    }

    public LogEvidence evidence() {
        return evidence;
    }

    /** Returns the wall-clock time, Unix ms. A replayable aggregate must never store it. */
    public long wallClockMs() {
        return task.currentSystemTimeMs();
    }

    /**
     * Creates an idle punctuator.
     *
     * @param step receives the wall-clock time in Unix ms and returns whether more work may remain
     */
    public OnDemandPunctuator punctuator(Duration interval, LongPredicate step) {
        return new OnDemandPunctuator(task, interval, step);
    }

    /** Runs a step at a fixed interval until the task closes. It receives the wall-clock time. */
    public Cancellable schedule(Duration interval, Punctuator step) {
        return task.schedule(interval, PunctuationType.WALL_CLOCK_TIME, step);
    }

    /** Stores and emits the change of a background step. Call it only from a punctuator. */
    public void apply(Change<?> change) {
        applier.accept(change);
    }
}
