/** Decider and fold of the bucket aggregate. Pure. */
@NullMarked
package io.cyxcloud.placement.bucket.core;

import org.jspecify.annotations.NullMarked;
