/** Copies the versions that a bucket's partitions have queued to its replication target. */
@NullMarked
package io.cyxcloud.jobs.replication;

import org.jspecify.annotations.NullMarked;
