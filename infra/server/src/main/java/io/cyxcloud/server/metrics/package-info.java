/** The meters of each role. */
@NullMarked
package io.cyxcloud.server.metrics;

import org.jspecify.annotations.NullMarked;
