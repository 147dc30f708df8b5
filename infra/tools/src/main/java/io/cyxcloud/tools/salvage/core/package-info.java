/** Assembles recovered streams into object versions. Pure. */
@NullMarked
package io.cyxcloud.tools.salvage.core;

import org.jspecify.annotations.NullMarked;
