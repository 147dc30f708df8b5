/** Handlers for multipart uploads. */
@NullMarked
package io.cyxcloud.s3.multipart;

import org.jspecify.annotations.NullMarked;
