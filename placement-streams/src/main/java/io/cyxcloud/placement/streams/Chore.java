package io.cyxcloud.placement.streams;

import java.time.Duration;
import java.util.function.LongPredicate;
import org.apache.kafka.streams.processor.Cancellable;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.api.ProcessingContext;
import org.jspecify.annotations.Nullable;

/**
 * A wall-clock punctuator that is scheduled only while it has work. This matters because Kafka Streams commits a transaction after every punctuation, even one that did nothing. Confined to the task's thread.
 */
final class Chore {
    private final ProcessingContext context;
    private final Duration every;
    private final LongPredicate step;
    private @Nullable Cancellable ticks;

    /**
 * Creates an idle punctuator.
 * @param step receives the wall-clock time in Unix ms and returns whether more work may remain
 */
    Chore(ProcessingContext context, Duration every, LongPredicate step) {
        this.context = context;
        this.every = every;
        this.step = step;
    }

    /**
 * Schedules the punctuator if it is idle.
 */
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
