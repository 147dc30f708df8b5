/** A model of the checkpoint protocol that runs its production decisions under faults. */
@NullMarked
package io.cyxcloud.simulator.checkpoint;

import org.jspecify.annotations.NullMarked;
