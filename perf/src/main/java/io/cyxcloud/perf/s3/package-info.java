/** The S3 benchmark, with a client that uses little CPU time. */
@NullMarked
package io.cyxcloud.perf.s3;

import org.jspecify.annotations.NullMarked;
