/** Parses and evaluates CORS rules. Pure. */
@NullMarked
package io.cyxcloud.s3.cors.core;

import org.jspecify.annotations.NullMarked;
