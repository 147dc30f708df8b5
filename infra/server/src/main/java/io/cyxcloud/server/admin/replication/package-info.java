/** The admin endpoints for replication targets. */
@NullMarked
package io.cyxcloud.server.admin.replication;

import org.jspecify.annotations.NullMarked;
