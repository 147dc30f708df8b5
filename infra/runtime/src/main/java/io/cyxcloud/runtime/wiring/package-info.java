/** Adapters between modules that do not depend on each other. */
@NullMarked
package io.cyxcloud.runtime.wiring;

import org.jspecify.annotations.NullMarked;
