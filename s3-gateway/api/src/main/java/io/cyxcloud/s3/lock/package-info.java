/** Handlers for Object Lock: configuration, retention and legal hold. */
@NullMarked
package io.cyxcloud.s3.lock;

import org.jspecify.annotations.NullMarked;
