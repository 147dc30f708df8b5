/** Benchmarks repair, rebalancing and failure detection. */
@NullMarked
package io.cyxcloud.perf.repair;

import org.jspecify.annotations.NullMarked;
