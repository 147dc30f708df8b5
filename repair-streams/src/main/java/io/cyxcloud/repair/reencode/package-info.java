/** Rewrites data in the background after the scheme of STANDARD has changed. */
@NullMarked
package io.cyxcloud.repair.reencode;

import org.jspecify.annotations.NullMarked;
