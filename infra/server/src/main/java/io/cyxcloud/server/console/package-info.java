/** The web console's data sources, independent of HTTP. */
@NullMarked
package io.cyxcloud.server.console;

import org.jspecify.annotations.NullMarked;
