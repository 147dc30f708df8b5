package io.cyxcloud.placement.streams;

import java.time.Duration;
import java.util.function.LongPredicate;
import org.apache.kafka.streams.processor.Cancellable;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.api.ProcessingContext;
import org.jspecify.annotations.Nullable;

/**
 * Work of a task that goes on in steps, by the clock, for as long as there is some. Kafka Streams
 * writes a transaction after every punctuation, whether or not that did anything. For the task's
 * thread.
 */
final class Chore {
    private final ProcessingContext context;
    private final Duration every;
    private final LongPredicate step;
    private @Nullable Cancellable ticks;

    /**
     * Makes one that rests.
     *
     * @param step is given the clock's time, Unix ms; says whether there may be more to do
     */
    Chore(ProcessingContext context, Duration every, LongPredicate step) {
        this.context = context;
        this.every = every;
        this.step = step;
    }

    /** There may be something to do. */
    void wake() {
        if (ticks == null) {
            ticks = context.schedule(every, PunctuationType.WALL_CLOCK_TIME, this::tick);
        }
    }

    private void tick(long nowMs) {
        if (!step.test(nowMs) && ticks != null) {
            ticks.cancel();
            ticks = null;
        }
    }
}
