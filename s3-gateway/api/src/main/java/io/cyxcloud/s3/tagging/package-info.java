/** Handlers for object tags. */
@NullMarked
package io.cyxcloud.s3.tagging;

import org.jspecify.annotations.NullMarked;
