/** The read path: fetches shard ranges, reconstructs missing ones and decrypts them in order. */
@NullMarked
package io.cyxcloud.ingest.read;

import org.jspecify.annotations.NullMarked;
