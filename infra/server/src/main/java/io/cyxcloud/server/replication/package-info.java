/** Copies the versions that a bucket's partitions have queued to its replication target. */
@NullMarked
package io.cyxcloud.server.replication;

import org.jspecify.annotations.NullMarked;
