/** The rows of the state stores that only the folds use. */
@NullMarked
package io.cyxcloud.placement.row;

import org.jspecify.annotations.NullMarked;
