/** The placement function: selects the nodes for a chunk's shards. Pure. */
@NullMarked
package io.cyxcloud.placement.selection.core;

import org.jspecify.annotations.NullMarked;
