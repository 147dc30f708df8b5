/** The leader loop that backs up, checkpoints and truncates the event log. */
@NullMarked
package io.cyxcloud.backup.checkpoint;

import org.jspecify.annotations.NullMarked;
