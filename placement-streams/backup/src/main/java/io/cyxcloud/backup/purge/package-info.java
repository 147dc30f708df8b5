/** Completes purges: passes remove unreadable data from every disk of the cluster. */
@NullMarked
package io.cyxcloud.backup.purge;

import org.jspecify.annotations.NullMarked;
