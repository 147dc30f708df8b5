/** A blocking S3 client that passes headers and bodies through unchanged. */
@NullMarked
package io.cyxcloud.jobs.s3client.http;

import org.jspecify.annotations.NullMarked;
