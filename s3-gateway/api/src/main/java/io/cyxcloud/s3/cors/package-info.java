/** Handles CORS configuration and preflight requests. */
@NullMarked
package io.cyxcloud.s3.cors;

import org.jspecify.annotations.NullMarked;
