/** Publishes the access log, and delivers server access logs to buckets. */
@NullMarked
package io.cyxcloud.s3.logging;

import org.jspecify.annotations.NullMarked;
