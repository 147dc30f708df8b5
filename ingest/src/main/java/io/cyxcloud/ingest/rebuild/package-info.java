/** Rebuilds lost shards from the remaining ones. */
@NullMarked
package io.cyxcloud.ingest.rebuild;

import org.jspecify.annotations.NullMarked;
