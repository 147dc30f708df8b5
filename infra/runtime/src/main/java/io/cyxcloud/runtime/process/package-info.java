/** Signals, startup progress, memory use and logging setup of a process. */
@NullMarked
package io.cyxcloud.runtime.process;

import org.jspecify.annotations.NullMarked;
