/** The console's HTTP server. */
@NullMarked
package io.cyxcloud.server.console.http;

import org.jspecify.annotations.NullMarked;
