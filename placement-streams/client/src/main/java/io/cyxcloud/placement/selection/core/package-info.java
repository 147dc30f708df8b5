/** The placement function: selects the disks for a chunk's shards. Pure. */
@NullMarked
package io.cyxcloud.placement.selection.core;

import org.jspecify.annotations.NullMarked;
