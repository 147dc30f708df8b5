/** The simulator command. */
@NullMarked
package io.cyxcloud.cli.simulate;

import org.jspecify.annotations.NullMarked;
