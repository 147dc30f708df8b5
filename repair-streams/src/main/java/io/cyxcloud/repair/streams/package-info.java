/** Runs the repair decider as a Kafka Streams topology. */
@NullMarked
package io.cyxcloud.repair.streams;

import org.jspecify.annotations.NullMarked;
