/** Heartbeats, membership events and commands for disks. */
@NullMarked
package io.cyxcloud.events.disk;

import org.jspecify.annotations.NullMarked;
