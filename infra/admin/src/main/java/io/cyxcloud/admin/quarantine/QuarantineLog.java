package io.cyxcloud.admin.quarantine;

import io.cyxcloud.admin.quarantine.core.Quarantine;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.quarantine.QuarantineEvent;
import io.cyxcloud.events.quarantine.QuarantineEvent.RecordsQuarantined;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjLongConsumer;

/** Reads {@code cyx.quarantine} incrementally. Blocking; for one thread. */
public final class QuarantineLog implements AutoCloseable {
    private static final byte[] KEY = RecordKeys.ofText("quarantine");

    private final EventTail<QuarantineEvent> tail;
    private final Quarantine state = new Quarantine();

    public QuarantineLog(KafkaAccess kafka) {
        this.tail = new EventTail<>(kafka, Topics.QUARANTINE, EventTail.From.BEGINNING);
    }

    /** Appends an event; the future fails with {@code LogUnavailableException}. */
    public static CompletableFuture<LogPosition> append(EventLog log, QuarantineEvent event) {
        return log.append(Topics.QUARANTINE, 0, KEY, event);
    }

    /** Reads to the end of the topic and returns the state, which the next call changes. */
    public Quarantine read() {
        return read((_, _) -> {});
    }

    /**
     * As {@link #read()}.
     *
     * @param runs receives each new run of records, and the number of records before it
     */
    public Quarantine read(ObjLongConsumer<RecordsQuarantined> runs) {
        tail.drain((_, _, event) -> {
            long before = state.recordCount();
            state.apply(event).ifPresent(run -> runs.accept(run, before));
        });
        return state;
    }

    @Override
    public void close() {
        tail.closeIdle();
    }
}
