/** The admin endpoints for snapshots and forks. */
@NullMarked
package io.cyxcloud.server.admin.snapshot;

import org.jspecify.annotations.NullMarked;
