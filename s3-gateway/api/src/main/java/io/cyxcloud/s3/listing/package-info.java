/** Handlers that list objects and versions. */
@NullMarked
package io.cyxcloud.s3.listing;

import org.jspecify.annotations.NullMarked;
