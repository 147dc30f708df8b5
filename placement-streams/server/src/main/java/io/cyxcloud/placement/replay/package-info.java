/** Replays the log outside the running cluster. */
@NullMarked
package io.cyxcloud.placement.replay;

import org.jspecify.annotations.NullMarked;
