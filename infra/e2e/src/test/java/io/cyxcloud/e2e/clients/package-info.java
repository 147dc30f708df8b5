/** End-to-end tests of S3 client libraries and of the transfer commands. */
@NullMarked
package io.cyxcloud.e2e.clients;

import org.jspecify.annotations.NullMarked;
