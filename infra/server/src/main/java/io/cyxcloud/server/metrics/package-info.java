/** Prometheus metrics, and the liveness and readiness checks. */
@NullMarked
package io.cyxcloud.server.metrics;

import org.jspecify.annotations.NullMarked;
