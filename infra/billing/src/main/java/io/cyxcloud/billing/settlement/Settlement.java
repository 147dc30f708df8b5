package io.cyxcloud.billing.settlement;

import io.cyxcloud.billing.settlement.PaymentLedger.Outcome;
import io.cyxcloud.billing.settlement.core.Payout;
import io.cyxcloud.billing.settlement.core.Payout.Step;
import io.cyxcloud.events.settlement.SettlementEvent.PaymentSettled;
import io.cyxcloud.events.settlement.SettlementEvent.PaymentSigned;
import io.cyxcloud.events.settlement.SettlementEvent.PaymentVoided;
import io.cyxcloud.events.settlement.SettlementEvent.PayoutPlanned;
import io.cyxcloud.events.settlement.SignedPayment;
import io.cyxcloud.events.usage.Day;
import io.cyxcloud.runtime.error.OperatorException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;

/**
 * Executes a payout. It is safe to interrupt at any point and to run in several processes, because
 * only journaled payments are sent and the journal holds one active payment per batch. Not
 * thread-safe.
 */
public final class Settlement {
    /** A run fails after this many voided payments, so that an operator investigates. */
    private static final int VOIDED_PAYMENTS_MAX = 3;

    private final SettlementJournal journal;
    private final PaymentLedger ledger;
    private final InstantSource clock;
    private final Map<Day, Payout> payouts = new HashMap<>();

    /**
     * Creates a settlement.
     *
     * @param journal an unread journal, of which this instance is the only reader
     */
    public Settlement(SettlementJournal journal, PaymentLedger ledger, InstantSource clock) {
        this.journal = journal;
        this.ledger = ledger;
        this.clock = clock;
    }

    /**
     * Pays every operator who has not been paid yet.
     *
     * @param proposed the plan to use unless the day already has one
     * @throws OperatorException if payments are voided repeatedly; the message has the last reason
     */
    public Payout pay(PayoutPlanned proposed) throws InterruptedException {
        Day day = proposed.day();
        Payout payout = payout(day);
        read();
        if (payout.plan().isEmpty()) {
            journal.append(proposed);
            read();
        }
        int voidCount = 0;
        while (true) {
            switch (payout.next()) {
                case Step.Sign(var batch, var transfers) -> {
                    SignedPayment payment = ledger.sign(memo(day, batch), transfers);
                    journal.append(new PaymentSigned(day, batch, payment, clock.millis()));
                }
                case Step.Settle(var batch, var payment) -> {
                    String reference = payment.reference();
                    switch (ledger.settle(payment)) {
                        case Outcome.Settled() ->
                                journal.append(
                                        new PaymentSettled(day, batch, reference, clock.millis()));
                        case Outcome.Voided(var reason) -> {
                            journal.append(
                                    new PaymentVoided(
                                            day, batch, reference, reason, clock.millis()));
                            voidCount++;
                            if (voidCount == VOIDED_PAYMENTS_MAX) {
                                throw new OperatorException(
                                        "the payout is incomplete; run the command again to resume:"
                                                + " "
                                                + reason);
                            }
                        }
                    }
                }
                case Step.Done() -> {
                    return payout;
                }
            }
            read();
        }
    }

    private void read() {
        journal.read(event -> payout(event.day()).apply(event));
    }

    private Payout payout(Day day) {
        return payouts.computeIfAbsent(day, Payout::new);
    }

    /** Returns a memo that distinguishes payments of equal amounts on different days. */
    private static String memo(Day day, int batch) {
        return "cyxcloud " + day + " " + batch;
    }
}
