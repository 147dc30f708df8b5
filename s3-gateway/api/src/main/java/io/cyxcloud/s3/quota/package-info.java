/** Enforces bucket and user quotas. */
@NullMarked
package io.cyxcloud.s3.quota;

import org.jspecify.annotations.NullMarked;
