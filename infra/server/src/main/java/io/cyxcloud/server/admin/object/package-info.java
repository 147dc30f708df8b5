/** Admin endpoints for one object's shard locations and events. */
@NullMarked
package io.cyxcloud.server.admin.object;

import org.jspecify.annotations.NullMarked;
