/** Decides when data is re-encoded, and whether it fits. Pure. */
@NullMarked
package io.cyxcloud.repair.core.reencode;

import org.jspecify.annotations.NullMarked;
