/** Benchmarks the storage engine against a plain file in the same run. */
@NullMarked
package io.cyxcloud.perf.disk;

import org.jspecify.annotations.NullMarked;
