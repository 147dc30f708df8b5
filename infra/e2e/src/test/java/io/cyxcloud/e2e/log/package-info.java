/** End-to-end tests of the broker and of other programs that use the log. */
@NullMarked
package io.cyxcloud.e2e.log;

import org.jspecify.annotations.NullMarked;
