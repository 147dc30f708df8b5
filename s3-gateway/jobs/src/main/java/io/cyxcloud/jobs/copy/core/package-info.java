/** Parses the listings of any S3 store. */
@NullMarked
package io.cyxcloud.jobs.copy.core;

import org.jspecify.annotations.NullMarked;
