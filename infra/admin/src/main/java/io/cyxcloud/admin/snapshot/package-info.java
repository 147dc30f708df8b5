/** The admin endpoints for snapshots and forks. */
@NullMarked
package io.cyxcloud.admin.snapshot;

import org.jspecify.annotations.NullMarked;
