/** The console's HTTP server. */
@NullMarked
package io.cyxcloud.console.http;

import org.jspecify.annotations.NullMarked;
