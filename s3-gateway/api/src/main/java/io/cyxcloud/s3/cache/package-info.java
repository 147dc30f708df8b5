/** Caches of bucket settings. */
@NullMarked
package io.cyxcloud.s3.cache;

import org.jspecify.annotations.NullMarked;
