/** Decides which shards to move, and at which rate. Pure. */
@NullMarked
package io.cyxcloud.repair.core.balance;

import org.jspecify.annotations.NullMarked;
