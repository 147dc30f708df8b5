/** The servers that benchmarks start and inspect. */
@NullMarked
package io.cyxcloud.perf.cluster;

import org.jspecify.annotations.NullMarked;
