/** Authenticates and authorizes a request, then passes it to its operation's handler. */
@NullMarked
package io.cyxcloud.s3.dispatch;

import org.jspecify.annotations.NullMarked;
