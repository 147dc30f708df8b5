/** Plans the copies and deletions of a mirror. Pure. */
@NullMarked
package io.cyxcloud.tools.transfer.core;

import org.jspecify.annotations.NullMarked;
