/** Admin endpoints for one object's shard locations and events. */
@NullMarked
package io.cyxcloud.admin.object;

import org.jspecify.annotations.NullMarked;
