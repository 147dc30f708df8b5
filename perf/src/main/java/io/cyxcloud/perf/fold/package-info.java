/** Benchmarks fold throughput. */
@NullMarked
package io.cyxcloud.perf.fold;

import org.jspecify.annotations.NullMarked;
