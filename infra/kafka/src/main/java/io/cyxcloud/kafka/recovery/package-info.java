/** Verifies the files of a log replica, and repairs them from the other replicas. */
@NullMarked
package io.cyxcloud.kafka.recovery;

import org.jspecify.annotations.NullMarked;
