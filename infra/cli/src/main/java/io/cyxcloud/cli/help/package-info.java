/** The grouped help, and the version and shell completion commands. */
@NullMarked
package io.cyxcloud.cli.help;

import org.jspecify.annotations.NullMarked;
