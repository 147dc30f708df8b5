/** Version, manual and shell completion commands. */
@NullMarked
package io.cyxcloud.cli.help;

import org.jspecify.annotations.NullMarked;
