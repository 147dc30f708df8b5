/** The metric catalogue, health checks and their HTTP server. */
@NullMarked
package io.cyxcloud.runtime.metrics;

import org.jspecify.annotations.NullMarked;
