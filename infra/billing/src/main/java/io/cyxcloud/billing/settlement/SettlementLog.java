package io.cyxcloud.billing.settlement;

import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.settlement.SettlementEvent;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.runtime.error.OperatorException;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** Stores the settlement journal in a single-partition topic. Not thread-safe. */
public final class SettlementLog implements SettlementJournal, AutoCloseable {
    private final EventLog log;
    private final EventTail<SettlementEvent> tail;

    public SettlementLog(KafkaAccess kafka) {
        this.tail =
                new EventTail<>(kafka, Topics.SETTLEMENT_EVENTS, EventTail.From.BEGINNING)
                        .requireComplete();
        this.log = new EventLog(kafka, "cyxcloud-settlement", EventLog.Limits.LOW_LATENCY);
    }

    @Override
    public void append(SettlementEvent event) {
        try {
            log.append(Topics.SETTLEMENT_EVENTS, RecordKeys.ofText(event.day().value()), event)
                    .join();
        } catch (CompletionException e) {
            throw new OperatorException(
                    "cannot append to the log; run the command again to resume: " + e.getMessage(),
                    e);
        }
    }

    @Override
    public void read(Consumer<SettlementEvent> sink) {
        tail.drain((_, _, event) -> sink.accept(event));
    }

    @Override
    public void close() {
        tail.closeIdle();
        log.close();
    }
}
