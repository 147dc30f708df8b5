/** Point-in-time restore of a bucket. */
@NullMarked
package io.cyxcloud.placement.restore;

import org.jspecify.annotations.NullMarked;
