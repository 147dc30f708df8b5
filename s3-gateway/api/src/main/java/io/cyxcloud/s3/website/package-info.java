/** Serves buckets as static websites. */
@NullMarked
package io.cyxcloud.s3.website;

import org.jspecify.annotations.NullMarked;
