/** The admin endpoints for replication targets. */
@NullMarked
package io.cyxcloud.admin.replication;

import org.jspecify.annotations.NullMarked;
