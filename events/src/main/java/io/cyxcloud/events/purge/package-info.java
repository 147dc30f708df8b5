/** The events that coordinate the passes which complete purges. */
@NullMarked
package io.cyxcloud.events.purge;

import org.jspecify.annotations.NullMarked;
