/** Adapters between modules that do not depend on each other. */
@NullMarked
package io.cyxcloud.server.wiring;

import org.jspecify.annotations.NullMarked;
