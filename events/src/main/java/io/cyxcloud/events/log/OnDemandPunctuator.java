package io.cyxcloud.events.log;

import java.time.Duration;
import java.util.function.LongPredicate;
import org.apache.kafka.streams.processor.Cancellable;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.api.ProcessingContext;
import org.jspecify.annotations.Nullable;

/**
 * A wall-clock punctuator that is scheduled only while it has work. This matters because Kafka
 * Streams commits a transaction after every punctuation, even one that did nothing. Confined to the
 * task's thread.
 */
public final class OnDemandPunctuator {
    private final ProcessingContext context;
    private final Duration interval;
    private final LongPredicate step;
    private @Nullable Cancellable schedule;

    /**
     * Creates an idle punctuator.
     *
     * @param step takes the time in Unix ms, and returns whether work remains
     */
    public OnDemandPunctuator(ProcessingContext context, Duration interval, LongPredicate step) {
        this.context = context;
        this.interval = interval;
        this.step = step;
    }

    /** Schedules the punctuator if it is idle. */
    public void wake() {
        if (schedule == null) {
            schedule = context.schedule(interval, PunctuationType.WALL_CLOCK_TIME, this::tick);
        }
    }

    /** Cancels the schedule until the next {@link #wake}. */
    public void cancel() {
        if (schedule != null) {
            schedule.cancel();
            schedule = null;
        }
    }

    private void tick(long nowMs) {
        if (!step.test(nowMs)) {
            cancel();
        }
    }
}
