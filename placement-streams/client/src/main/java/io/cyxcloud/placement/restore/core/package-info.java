/** Computes the changes that restore a bucket to an earlier time. Pure. */
@NullMarked
package io.cyxcloud.placement.restore.core;

import org.jspecify.annotations.NullMarked;
