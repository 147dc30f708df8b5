/** The request context, reply and backend types that all handlers share. */
@NullMarked
package io.cyxcloud.s3.request;

import org.jspecify.annotations.NullMarked;
