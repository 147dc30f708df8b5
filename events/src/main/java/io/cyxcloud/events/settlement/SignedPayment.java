package io.cyxcloud.events.settlement;

import io.cyxcloud.events.value.Bytes;

/**
 * A signed ledger transaction. It takes effect at most once, however often it is submitted, and
 * never after it expires.
 *
 * @param reference identifies the payment on the ledger; on Solana, the signature
 * @param content the bytes to submit
 * @param signedAt ledger time before which the payment cannot have taken effect; on Solana, a slot
 * @param validUntil ledger time at which the payment expires; on Solana, a block height
 */
public record SignedPayment(String reference, Bytes content, long signedAt, long validUntil) {}
