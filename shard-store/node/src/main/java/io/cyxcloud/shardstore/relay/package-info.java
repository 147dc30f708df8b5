/** Relays connections to nodes that cannot accept them, for example behind NAT. */
@NullMarked
package io.cyxcloud.shardstore.relay;

import org.jspecify.annotations.NullMarked;
