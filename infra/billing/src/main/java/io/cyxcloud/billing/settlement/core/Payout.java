package io.cyxcloud.billing.settlement.core;

import io.cyxcloud.events.settlement.SettlementEvent;
import io.cyxcloud.events.settlement.SettlementEvent.PaymentSettled;
import io.cyxcloud.events.settlement.SettlementEvent.PaymentSigned;
import io.cyxcloud.events.settlement.SettlementEvent.PaymentVoided;
import io.cyxcloud.events.settlement.SettlementEvent.PayoutPlanned;
import io.cyxcloud.events.settlement.SignedPayment;
import io.cyxcloud.events.settlement.Transfer;
import io.cyxcloud.events.usage.Day;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of one day's payout, folded from the journal. A batch has at most one payment that can
 * take effect; another is signed only once the previous one is known to be void. Not thread-safe.
 */
public final class Payout {
    /** The next action of a payout. */
    public sealed interface Step {
        /** Sign a payment and journal it before sending anything. */
        record Sign(int batch, List<Transfer> transfers) implements Step {}

        /** Drive a payment to its final outcome and journal that outcome. */
        record Settle(int batch, SignedPayment payment) implements Step {}

        /** All batches are paid. */
        record Done() implements Step {}
    }

    private final Day day;
    private final Map<Integer, SignedPayment> open = new TreeMap<>();
    private final Map<Integer, String> settled = new TreeMap<>();
    private @Nullable PayoutPlanned plan;

    public Payout(Day day) {
        this.day = day;
    }

    /** Applies the next journal event. Events for other days are ignored. */
    public void apply(SettlementEvent event) {
        if (!event.day().equals(day)) {
            return;
        }
        switch (event) {
            case PayoutPlanned planned -> {
                if (plan == null) {
                    plan = planned;
                }
            }
            case PaymentSigned signed -> {
                if (!settled.containsKey(signed.batch())) {
                    open.putIfAbsent(signed.batch(), signed.payment());
                }
            }
            case PaymentVoided voided -> {
                SignedPayment payment = open.get(voided.batch());
                if (payment != null && payment.reference().equals(voided.reference())) {
                    open.remove(voided.batch());
                }
            }
            case PaymentSettled paid -> {
                settled.put(paid.batch(), paid.reference());
                open.remove(paid.batch());
            }
        }
    }

    /** Returns the payout plan, once there is one. */
    public Optional<PayoutPlanned> plan() {
        return Optional.ofNullable(plan);
    }

    /** Returns the ledger reference of each paid batch, by batch index. */
    public Map<Integer, String> settled() {
        return Map.copyOf(settled);
    }

    /** Returns the next action. The payout must have a plan. */
    public Step next() {
        List<List<Transfer>> batches = plan().orElseThrow().batches();
        for (int batch = 0; batch < batches.size(); batch++) {
            SignedPayment payment = open.get(batch);
            if (payment != null) {
                return new Step.Settle(batch, payment);
            }
            if (!settled.containsKey(batch)) {
                return new Step.Sign(batch, batches.get(batch));
            }
        }
        return new Step.Done();
    }
}
