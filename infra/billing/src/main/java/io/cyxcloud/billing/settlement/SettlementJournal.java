package io.cyxcloud.billing.settlement;

import io.cyxcloud.events.settlement.SettlementEvent;
import java.util.function.Consumer;

/** A durable, totally ordered event journal shared by all settlement processes. */
public interface SettlementJournal {
    /** Appends an event and returns once it is durable. */
    void append(SettlementEvent event);

    /** Passes the events that any process appended since the previous call to the sink. */
    void read(Consumer<SettlementEvent> sink);
}
