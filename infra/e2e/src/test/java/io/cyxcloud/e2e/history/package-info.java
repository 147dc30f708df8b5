/** End-to-end tests of point-in-time reads, restores and purge. */
@NullMarked
package io.cyxcloud.e2e.history;

import org.jspecify.annotations.NullMarked;
