/** Compares the listings of a bucket at two points. Pure. */
@NullMarked
package io.cyxcloud.placement.restore.core;

import org.jspecify.annotations.NullMarked;
