/** Benchmarks the disk use of a cluster whose log is checkpointed and truncated. */
@NullMarked
package io.cyxcloud.perf.retention;

import org.jspecify.annotations.NullMarked;
