/** Batches the MD5 computations of concurrent uploads. */
@NullMarked
package io.cyxcloud.ingest.checksum;

import org.jspecify.annotations.NullMarked;
