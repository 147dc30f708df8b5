/** Threads that run until their owner closes. */
@NullMarked
package io.cyxcloud.events.thread;

import org.jspecify.annotations.NullMarked;
