/** Computes daily usage statements for tenants and disks from the log. */
@NullMarked
package io.cyxcloud.billing.usage;

import org.jspecify.annotations.NullMarked;
