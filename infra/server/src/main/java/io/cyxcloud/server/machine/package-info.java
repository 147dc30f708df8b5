/** Runs many roles in one process, for {@code server}. */
@NullMarked
package io.cyxcloud.server.machine;

import org.jspecify.annotations.NullMarked;
