/** Starts each role of a cluster from the configuration. */
@NullMarked
package io.cyxcloud.server.roles;

import org.jspecify.annotations.NullMarked;
