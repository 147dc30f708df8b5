/** Creates and deletes snapshots and forks, which span all object partitions. */
@NullMarked
package io.cyxcloud.placement.clone;

import org.jspecify.annotations.NullMarked;
