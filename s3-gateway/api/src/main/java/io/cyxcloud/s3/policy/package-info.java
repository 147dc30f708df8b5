/** Handlers for bucket policies. */
@NullMarked
package io.cyxcloud.s3.policy;

import org.jspecify.annotations.NullMarked;
