/** A complete cluster on one machine, for development and tests. */
@NullMarked
package io.cyxcloud.cli.dev;

import org.jspecify.annotations.NullMarked;
