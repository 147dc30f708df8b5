/** The embedded Kafka broker, topic creation and broker disk monitoring. */
@NullMarked
package io.cyxcloud.server.broker;

import org.jspecify.annotations.NullMarked;
