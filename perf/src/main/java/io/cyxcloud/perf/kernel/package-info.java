/** JMH benchmarks of the single-core kernels, with baselines. */
@NullMarked
package io.cyxcloud.perf.kernel;

import org.jspecify.annotations.NullMarked;
