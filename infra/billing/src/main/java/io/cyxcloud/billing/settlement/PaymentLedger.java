package io.cyxcloud.billing.settlement;

import io.cyxcloud.events.settlement.SignedPayment;
import io.cyxcloud.events.settlement.Transfer;
import java.util.List;

/** The payment system through which disk operators are paid. */
public interface PaymentLedger {
    /** The final outcome of a payment. */
    sealed interface Outcome {
        /** The payment has taken effect irreversibly. */
        record Settled() implements Outcome {}

        /** The payment has not taken effect and never will. */
        record Voided(String reason) implements Outcome {}
    }

    /**
     * Signs a payment without sending it.
     *
     * @param memo identifies the payment's purpose; must differ between payments that should both
     *     take effect
     */
    SignedPayment sign(String memo, List<Transfer> transfers) throws InterruptedException;

    /** Sends a payment, resending as needed, and returns once its outcome is certain. */
    Outcome settle(SignedPayment payment) throws InterruptedException;
}
