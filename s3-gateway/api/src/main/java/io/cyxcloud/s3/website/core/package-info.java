/** Parses website configuration and evaluates its routing rules. Pure. */
@NullMarked
package io.cyxcloud.s3.website.core;

import org.jspecify.annotations.NullMarked;
