/** Benchmarks the storage engine against simpler stores in the same run. */
@NullMarked
package io.cyxcloud.perf.disk;

import org.jspecify.annotations.NullMarked;
