/** Stores the cluster membership. */
@NullMarked
package io.cyxcloud.placement.membership;

import org.jspecify.annotations.NullMarked;
