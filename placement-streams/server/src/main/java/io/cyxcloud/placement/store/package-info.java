/** State stores on RocksDB: key layout, row access, write coalescing and digests. */
@NullMarked
package io.cyxcloud.placement.store;

import org.jspecify.annotations.NullMarked;
