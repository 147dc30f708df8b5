/** Benchmarks the shard transport against plain Netty with TLS. */
@NullMarked
package io.cyxcloud.perf.transport;

import org.jspecify.annotations.NullMarked;
