/** Events about streams, chunks and shards: placement, acknowledgement, loss and deletion. */
@NullMarked
package io.cyxcloud.events.chunk;

import org.jspecify.annotations.NullMarked;
