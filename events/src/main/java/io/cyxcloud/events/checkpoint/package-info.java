/** Requests for checkpoints, and the status of the process that writes them. */
@NullMarked
package io.cyxcloud.events.checkpoint;

import org.jspecify.annotations.NullMarked;
