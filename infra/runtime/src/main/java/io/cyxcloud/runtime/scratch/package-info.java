/** Temporary sorted tables, for commands whose working set can exceed their memory. */
@NullMarked
package io.cyxcloud.runtime.scratch;

import org.jspecify.annotations.NullMarked;
