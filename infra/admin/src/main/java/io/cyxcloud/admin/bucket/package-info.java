/** The admin endpoints for bucket usage, quotas and object layouts. */
@NullMarked
package io.cyxcloud.admin.bucket;

import org.jspecify.annotations.NullMarked;
