/** A small S3 client for log archives. */
@NullMarked
package io.cyxcloud.tools.s3client;

import org.jspecify.annotations.NullMarked;
