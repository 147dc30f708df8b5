/** Handlers that create, delete and list buckets. */
@NullMarked
package io.cyxcloud.s3.bucket;

import org.jspecify.annotations.NullMarked;
