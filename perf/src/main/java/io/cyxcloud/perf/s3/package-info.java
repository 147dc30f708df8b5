/**
 * The S3 benchmark. It has its own HTTP client and signer in place of the AWS SDK, because it often
 * shares its cores with the server that it measures. It sends prepared buffers, and never retries
 * or computes checksums. Product code uses the SDK.
 */
@NullMarked
package io.cyxcloud.perf.s3;

import org.jspecify.annotations.NullMarked;
