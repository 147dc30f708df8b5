/** Folds events into daily usage. Pure. */
@NullMarked
package io.cyxcloud.billing.usage.core;

import org.jspecify.annotations.NullMarked;
