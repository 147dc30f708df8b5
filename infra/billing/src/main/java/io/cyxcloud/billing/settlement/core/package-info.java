/** Tariffs and payout planning. Pure. */
@NullMarked
package io.cyxcloud.billing.settlement.core;

import org.jspecify.annotations.NullMarked;
