/** Starts and supervises a metadata instance: Kafka Streams, the query server and the monitors. */
@NullMarked
package io.cyxcloud.placement.service;

import org.jspecify.annotations.NullMarked;
