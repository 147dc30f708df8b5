/** Options and terminal handling shared by several commands. */
@NullMarked
package io.cyxcloud.cli.options;

import org.jspecify.annotations.NullMarked;
