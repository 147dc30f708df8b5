/** Plans and runs a recovery from all that is left: backup, export and stopped replicas. */
@NullMarked
package io.cyxcloud.tools.restore;

import org.jspecify.annotations.NullMarked;
