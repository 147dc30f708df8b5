/** Pays disk operators according to a day's statement. */
@NullMarked
package io.cyxcloud.billing.settlement;

import org.jspecify.annotations.NullMarked;
