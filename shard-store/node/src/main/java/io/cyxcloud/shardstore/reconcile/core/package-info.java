/** Compares two inventories of a node, shard by shard. Pure. */
@NullMarked
package io.cyxcloud.shardstore.reconcile.core;

import org.jspecify.annotations.NullMarked;
