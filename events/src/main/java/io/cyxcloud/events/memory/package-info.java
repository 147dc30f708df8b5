/** Bounds on what a process remembers. */
@NullMarked
package io.cyxcloud.events.memory;

import org.jspecify.annotations.NullMarked;
