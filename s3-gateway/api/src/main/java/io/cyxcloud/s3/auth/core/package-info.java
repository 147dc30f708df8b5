/** Signature Version 4, chunk signatures and access keys. Pure. */
@NullMarked
package io.cyxcloud.s3.auth.core;

import org.jspecify.annotations.NullMarked;
