/** Benchmarks metadata lookups, commits and listings over the network. */
@NullMarked
package io.cyxcloud.perf.metadata;

import org.jspecify.annotations.NullMarked;
