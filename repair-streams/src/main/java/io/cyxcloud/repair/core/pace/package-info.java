/** Throttles background work while foreground requests are slow. Pure. */
@NullMarked
package io.cyxcloud.repair.core.pace;

import org.jspecify.annotations.NullMarked;
