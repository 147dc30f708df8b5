/** Decides when a checkpoint is due, and what may be truncated and deleted. Pure. */
@NullMarked
package io.cyxcloud.placement.checkpoint.core;

import org.jspecify.annotations.NullMarked;
