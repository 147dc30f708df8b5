/** End-to-end tests of usage statements and payouts. */
@NullMarked
package io.cyxcloud.e2e.billing;

import org.jspecify.annotations.NullMarked;
