/** Commands that verify and salvage stored data. */
@NullMarked
package io.cyxcloud.cli.recovery;

import org.jspecify.annotations.NullMarked;
