/** The rows of the state stores that clients of the metadata use. */
@NullMarked
package io.cyxcloud.placement.api.row;

import org.jspecify.annotations.NullMarked;
