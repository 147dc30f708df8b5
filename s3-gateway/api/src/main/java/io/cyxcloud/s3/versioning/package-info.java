/** Handlers for bucket versioning. */
@NullMarked
package io.cyxcloud.s3.versioning;

import org.jspecify.annotations.NullMarked;
