/** Propagates trace context between threads and processes. */
@NullMarked
package io.cyxcloud.events.trace;

import org.jspecify.annotations.NullMarked;
