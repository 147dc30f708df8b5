/** Runs a machine's log replicas, and moves the log as machines and disks come and go. */
@NullMarked
package io.cyxcloud.machine.log;

import org.jspecify.annotations.NullMarked;
