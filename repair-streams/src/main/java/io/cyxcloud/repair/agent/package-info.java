/** Executes repair commands. */
@NullMarked
package io.cyxcloud.repair.agent;

import org.jspecify.annotations.NullMarked;
