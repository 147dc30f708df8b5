/** The state that machines agree on, and the rules for changing it. */
@NullMarked
package io.cyxcloud.machine.peer.core;

import org.jspecify.annotations.NullMarked;
