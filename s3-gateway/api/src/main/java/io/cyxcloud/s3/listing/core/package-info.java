/** Continuation tokens for listings. Pure. */
@NullMarked
package io.cyxcloud.s3.listing.core;

import org.jspecify.annotations.NullMarked;
