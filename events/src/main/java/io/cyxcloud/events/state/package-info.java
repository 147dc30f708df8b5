/** Rows of the state stores, which folds derive from events. */
@NullMarked
package io.cyxcloud.events.state;

import org.jspecify.annotations.NullMarked;
