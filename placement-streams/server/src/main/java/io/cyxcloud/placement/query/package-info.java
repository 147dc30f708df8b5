/** Serves linearizable reads: waits for a partition's end offset, then reads its store. */
@NullMarked
package io.cyxcloud.placement.query;

import org.jspecify.annotations.NullMarked;
