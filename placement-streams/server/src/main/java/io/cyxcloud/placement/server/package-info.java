/** Starts and supervises a metadata instance: Kafka Streams, the query server and the monitors. */
@NullMarked
package io.cyxcloud.placement.server;

import org.jspecify.annotations.NullMarked;
