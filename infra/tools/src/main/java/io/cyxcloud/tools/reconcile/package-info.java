/** Rebuilds derived topics and state after the log lost records. */
@NullMarked
package io.cyxcloud.tools.reconcile;

import org.jspecify.annotations.NullMarked;
