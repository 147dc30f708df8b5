/** Takes scheduled snapshots, and releases the data of deleted snapshots and forks. */
@NullMarked
package io.cyxcloud.jobs.snapshot;

import org.jspecify.annotations.NullMarked;
