/** The web console. Its static files are this package's resources. */
@NullMarked
package io.cyxcloud.console;

import org.jspecify.annotations.NullMarked;
