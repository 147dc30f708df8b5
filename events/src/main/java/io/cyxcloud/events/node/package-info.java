/** Heartbeats, membership events and commands for storage nodes. */
@NullMarked
package io.cyxcloud.events.node;

import org.jspecify.annotations.NullMarked;
