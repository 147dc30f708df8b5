/** The events that coordinate the purges which complete erasures. */
@NullMarked
package io.cyxcloud.events.purge;

import org.jspecify.annotations.NullMarked;
