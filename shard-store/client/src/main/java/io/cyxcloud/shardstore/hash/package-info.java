/** BLAKE3, the hash that protects a shard's bytes. Pure. */
@NullMarked
package io.cyxcloud.shardstore.hash;

import org.jspecify.annotations.NullMarked;
