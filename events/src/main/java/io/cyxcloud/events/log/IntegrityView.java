package io.cyxcloud.events.log;

import io.cyxcloud.events.integrity.IntegrityEvent;
import io.cyxcloud.events.integrity.IntegrityState;
import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.events.topic.Topics;
import java.time.Duration;
import java.util.function.Consumer;

/** Follows {@code cyx.log-integrity} on a dedicated thread. Thread-safe. */
public final class IntegrityView implements AutoCloseable {
    private static final Duration STOP_MAX = Duration.ofSeconds(5);

    private final BackgroundThread thread = new BackgroundThread("log-integrity");
    private volatile IntegrityState state;

    /**
     * Reads the current state, then follows the topic.
     *
     * @param listener receives each later change, on the view's thread; must not block
     * @throws org.apache.kafka.common.KafkaException if no broker responds
     */
    public IntegrityView(KafkaAccess kafka, Consumer<IntegrityState> listener) {
        var tail = EventTail.following(kafka, Topics.LOG_INTEGRITY, EventTail.From.BEGINNING);
        try {
            state = drain(tail);
        } catch (RuntimeException e) {
            tail.closeIdle();
            throw e;
        }
        thread.wakeWith(tail::close);
        thread.start(() -> tail.run((_, _, event) -> apply(event, listener)));
    }

    /**
     * Reads the current state once. Blocking.
     *
     * @throws org.apache.kafka.common.KafkaException if no broker responds
     */
    public static IntegrityState read(KafkaAccess kafka) {
        var tail = new EventTail<>(kafka, Topics.LOG_INTEGRITY, EventTail.From.BEGINNING);
        try {
            return drain(tail);
        } finally {
            tail.closeIdle();
        }
    }

    public IntegrityState state() {
        return state;
    }

    @Override
    public void close() {
        thread.stop(STOP_MAX);
    }

    private static IntegrityState drain(EventTail<IntegrityEvent> tail) {
        IntegrityState[] folded = {IntegrityState.INITIAL};
        tail.drain((_, _, event) -> folded[0] = folded[0].apply(event));
        return folded[0];
    }

    private void apply(IntegrityEvent event, Consumer<IntegrityState> listener) {
        IntegrityState before = state;
        IntegrityState after = before.apply(event);
        state = after;
        if (!after.equals(before)) {
            listener.accept(after);
        }
    }
}
