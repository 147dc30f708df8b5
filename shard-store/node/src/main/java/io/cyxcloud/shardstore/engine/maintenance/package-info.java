/** Throttled background work: compaction, scrubbing and disk probes. */
@NullMarked
package io.cyxcloud.shardstore.engine.maintenance;

import org.jspecify.annotations.NullMarked;
