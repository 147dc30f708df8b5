/** Client side of the shard protocol, over TCP or QUIC. */
@NullMarked
package io.cyxcloud.shardstore.client;

import org.jspecify.annotations.NullMarked;
