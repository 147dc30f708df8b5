/** Kafka clients that append to and read from the event log. */
@NullMarked
package io.cyxcloud.events.log;

import org.jspecify.annotations.NullMarked;
