/** Rebuilds derived topics and state after the log lost records. */
@NullMarked
package io.cyxcloud.backup.reconcile;

import org.jspecify.annotations.NullMarked;
