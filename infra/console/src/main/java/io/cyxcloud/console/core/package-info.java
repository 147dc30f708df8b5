/** The console's sessions, limits and rules for proxied content. Pure. */
@NullMarked
package io.cyxcloud.console.core;

import org.jspecify.annotations.NullMarked;
