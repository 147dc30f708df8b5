/** Reconciles a node's shard inventory with the metadata. */
@NullMarked
package io.cyxcloud.shardstore.reconcile;

import org.jspecify.annotations.NullMarked;
