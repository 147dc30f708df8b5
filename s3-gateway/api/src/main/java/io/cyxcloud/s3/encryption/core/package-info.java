/** Parses encryption headers and bucket encryption settings. Pure. */
@NullMarked
package io.cyxcloud.s3.encryption.core;

import org.jspecify.annotations.NullMarked;
