/** Authorizes the brokers' clients by the role in their certificates. */
@NullMarked
package io.cyxcloud.kafka.access;

import org.jspecify.annotations.NullMarked;
