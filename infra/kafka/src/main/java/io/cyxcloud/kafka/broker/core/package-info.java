/** Kafka's metadata as plain values. Pure. */
@NullMarked
package io.cyxcloud.kafka.broker.core;

import org.jspecify.annotations.NullMarked;
