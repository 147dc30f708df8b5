/** Maps events to row changes. Pure. */
@NullMarked
package io.cyxcloud.placement.projection.core;

import org.jspecify.annotations.NullMarked;
