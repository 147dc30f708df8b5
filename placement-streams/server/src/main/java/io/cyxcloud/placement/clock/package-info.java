/** Monitors log time and reports clock jumps. */
@NullMarked
package io.cyxcloud.placement.clock;

import org.jspecify.annotations.NullMarked;
