/** The gateway's in-memory view of users and access keys, folded from the log. */
@NullMarked
package io.cyxcloud.s3.identity;

import org.jspecify.annotations.NullMarked;
