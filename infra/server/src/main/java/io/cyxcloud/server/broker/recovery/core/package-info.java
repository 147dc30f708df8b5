/** Compares the copies of a partition, and plans the repair of one of them. Pure. */
@NullMarked
package io.cyxcloud.server.broker.recovery.core;

import org.jspecify.annotations.NullMarked;
