/** Events that record payments to node operators. */
@NullMarked
package io.cyxcloud.events.settlement;

import org.jspecify.annotations.NullMarked;
