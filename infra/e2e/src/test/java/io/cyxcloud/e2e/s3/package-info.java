/** End-to-end tests of S3 features. */
@NullMarked
package io.cyxcloud.e2e.s3;

import org.jspecify.annotations.NullMarked;
