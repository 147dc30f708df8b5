/** Exports request traces to OpenTelemetry. */
@NullMarked
package io.cyxcloud.runtime.trace;

import org.jspecify.annotations.NullMarked;
