/** A linearizability checker for the history of one key. */
@NullMarked
package io.cyxcloud.e2e.linearizability;

import org.jspecify.annotations.NullMarked;
