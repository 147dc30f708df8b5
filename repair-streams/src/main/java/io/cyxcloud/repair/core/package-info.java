/** Decides which chunks to repair, when, and on which nodes. Pure. */
@NullMarked
package io.cyxcloud.repair.core;

import org.jspecify.annotations.NullMarked;
