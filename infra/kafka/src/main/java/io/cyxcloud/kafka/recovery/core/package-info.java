/** Compares the copies of a partition, and plans the repair of one of them. Pure. */
@NullMarked
package io.cyxcloud.kafka.recovery.core;

import org.jspecify.annotations.NullMarked;
