/** Payments on Solana. */
@NullMarked
package io.cyxcloud.billing.settlement.solana;

import org.jspecify.annotations.NullMarked;
