/** Commands and events for objects and multipart uploads. */
@NullMarked
package io.cyxcloud.events.object;

import org.jspecify.annotations.NullMarked;
