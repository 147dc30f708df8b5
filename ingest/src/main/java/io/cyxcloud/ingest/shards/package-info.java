/** Resources shared by the read and write paths: disk transport, event publishing and buffers. */
@NullMarked
package io.cyxcloud.ingest.shards;

import org.jspecify.annotations.NullMarked;
