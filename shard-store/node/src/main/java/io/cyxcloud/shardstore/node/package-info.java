/** The storage node: assembles disks, server and event publishing, and owns their lifecycle. */
@NullMarked
package io.cyxcloud.shardstore.node;

import org.jspecify.annotations.NullMarked;
