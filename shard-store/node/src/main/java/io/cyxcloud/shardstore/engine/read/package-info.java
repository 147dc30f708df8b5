/** The read path: serves checksummed ranges of stored shards. */
@NullMarked
package io.cyxcloud.shardstore.engine.read;

import org.jspecify.annotations.NullMarked;
