/** Reads and restores a bucket as it was at a time or in a snapshot. */
@NullMarked
package io.cyxcloud.placement.restore;

import org.jspecify.annotations.NullMarked;
