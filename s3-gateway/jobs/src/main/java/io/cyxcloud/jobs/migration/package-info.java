/** Copies buckets from another S3 store, with their versions, times and settings. */
@NullMarked
package io.cyxcloud.jobs.migration;

import org.jspecify.annotations.NullMarked;
