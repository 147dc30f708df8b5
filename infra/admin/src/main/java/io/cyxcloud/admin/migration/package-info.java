/** Admin endpoints that copy buckets from another store. */
@NullMarked
package io.cyxcloud.admin.migration;

import org.jspecify.annotations.NullMarked;
