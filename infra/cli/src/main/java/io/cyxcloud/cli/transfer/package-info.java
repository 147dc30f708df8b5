/** Commands that list, copy, mirror and remove objects. */
@NullMarked
package io.cyxcloud.cli.transfer;

import org.jspecify.annotations.NullMarked;
