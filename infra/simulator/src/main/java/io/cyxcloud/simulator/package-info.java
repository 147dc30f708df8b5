/**
 * A deterministic, single-threaded cluster simulator that runs the real deciders on simulated
 * nodes, disks and time.
 */
@NullMarked
package io.cyxcloud.simulator;

import org.jspecify.annotations.NullMarked;
