/** The {@code cyxcloud bench} command. */
@NullMarked
package io.cyxcloud.perf;

import org.jspecify.annotations.NullMarked;
