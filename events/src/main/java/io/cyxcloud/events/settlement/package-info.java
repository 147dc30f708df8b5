/** Events that record payments to disk operators. */
@NullMarked
package io.cyxcloud.events.settlement;

import org.jspecify.annotations.NullMarked;
