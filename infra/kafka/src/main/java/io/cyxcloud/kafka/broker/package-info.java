/** The embedded Kafka broker, its journal and its directory. */
@NullMarked
package io.cyxcloud.kafka.broker;

import org.jspecify.annotations.NullMarked;
