/** The entry point of the {@code cyxcloud} command. */
@NullMarked
package io.cyxcloud.cli;

import org.jspecify.annotations.NullMarked;
