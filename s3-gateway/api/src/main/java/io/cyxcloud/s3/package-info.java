/** Starts the S3 gateway. */
@NullMarked
package io.cyxcloud.s3;

import org.jspecify.annotations.NullMarked;
