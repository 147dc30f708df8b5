package io.cyxcloud.events.settlement;

import io.cyxcloud.events.usage.Day;
import java.util.List;

/**
 * Events of {@code cyx.settlement-events}: the daily payout to disk operators. Times are Unix ms.
 */
public sealed interface SettlementEvent {
    Day day();

    /**
     * The payout to disk operators for one day was planned. Only the first plan for a day takes
     * effect.
     *
     * @param batches ordered batches of transfers; each batch is paid together
     */
    record PayoutPlanned(Day day, List<List<Transfer>> batches, long atMs)
            implements SettlementEvent {
        public PayoutPlanned {
            batches = batches.stream().map(List::copyOf).toList();
        }
    }

    /**
     * A payment was signed and may now be submitted. Ignored if the batch is paid or already has a
     * pending payment.
     *
     * @param batch index of the batch in the plan
     */
    record PaymentSigned(Day day, int batch, SignedPayment payment, long atMs)
            implements SettlementEvent {}

    /** A payment did not take effect and never will, so the batch may be paid again. */
    record PaymentVoided(Day day, int batch, String reference, String reason, long atMs)
            implements SettlementEvent {}

    /** A payment is final. */
    record PaymentSettled(Day day, int batch, String reference, long atMs)
            implements SettlementEvent {}
}
