/** Derives log time from broker timestamps, and bounds the trust in other clocks. Pure. */
@NullMarked
package io.cyxcloud.placement.clock.core;

import org.jspecify.annotations.NullMarked;
