/** Publishes a node's shard events and heartbeats, and consumes its commands. */
@NullMarked
package io.cyxcloud.shardstore.kafka;

import org.jspecify.annotations.NullMarked;
