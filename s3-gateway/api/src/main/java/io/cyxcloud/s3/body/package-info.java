/** Request bodies: length checks, chunked framing and digests. */
@NullMarked
package io.cyxcloud.s3.body;

import org.jspecify.annotations.NullMarked;
