/** Admin endpoints that copy buckets from another store. */
@NullMarked
package io.cyxcloud.server.admin.migration;

import org.jspecify.annotations.NullMarked;
