/** Mutual TLS for Kafka's clients and brokers, and the table of each role's permissions. */
@NullMarked
package io.cyxcloud.runtime.access;

import org.jspecify.annotations.NullMarked;
