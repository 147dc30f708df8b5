/** The shard wire protocol: frames, their codec, peer authentication and response types. */
@NullMarked
package io.cyxcloud.shardstore.protocol;

import org.jspecify.annotations.NullMarked;
