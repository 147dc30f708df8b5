/** Wires the aggregates into one Kafka Streams topology. */
@NullMarked
package io.cyxcloud.placement.topology;

import org.jspecify.annotations.NullMarked;
