/** The RocksDB index from shard id to record, and its recovery from the segment files. */
@NullMarked
package io.cyxcloud.shardstore.engine.index;

import org.jspecify.annotations.NullMarked;
