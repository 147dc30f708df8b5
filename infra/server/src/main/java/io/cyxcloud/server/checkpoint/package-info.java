/** The leader loop that backs up, checkpoints and truncates the event log. */
@NullMarked
package io.cyxcloud.server.checkpoint;

import org.jspecify.annotations.NullMarked;
