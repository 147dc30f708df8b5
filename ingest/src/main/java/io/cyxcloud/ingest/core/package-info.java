/** Chunk and shard geometry: how a stream is split and where each byte is stored. Pure. */
@NullMarked
package io.cyxcloud.ingest.core;

import org.jspecify.annotations.NullMarked;
