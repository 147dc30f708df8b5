/** Merges the listing pages of several partitions. Pure. */
@NullMarked
package io.cyxcloud.placement.listing.core;

import org.jspecify.annotations.NullMarked;
