/** The format of log backups (checkpoints and steps), and the stores that hold them. */
@NullMarked
package io.cyxcloud.backup.format;

import org.jspecify.annotations.NullMarked;
