/** Exports request traces to OpenTelemetry. */
@NullMarked
package io.cyxcloud.server.trace;

import org.jspecify.annotations.NullMarked;
