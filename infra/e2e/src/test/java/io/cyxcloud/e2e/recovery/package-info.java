/** End-to-end tests of recovery from the loss of state stores or the log. */
@NullMarked
package io.cyxcloud.e2e.recovery;

import org.jspecify.annotations.NullMarked;
