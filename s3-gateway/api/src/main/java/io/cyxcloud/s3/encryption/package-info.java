/** Selects the encryption key for a request body. */
@NullMarked
package io.cyxcloud.s3.encryption;

import org.jspecify.annotations.NullMarked;
