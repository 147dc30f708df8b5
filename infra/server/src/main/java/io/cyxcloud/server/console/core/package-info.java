/** Console sessions, event filters and plot history. Pure. */
@NullMarked
package io.cyxcloud.server.console.core;

import org.jspecify.annotations.NullMarked;
