/** Size-bounded collections. */
@NullMarked
package io.cyxcloud.events.memory;

import org.jspecify.annotations.NullMarked;
