/** Bucket commands and events, and the bucket rules that object partitions enforce. */
@NullMarked
package io.cyxcloud.events.bucket;

import org.jspecify.annotations.NullMarked;
