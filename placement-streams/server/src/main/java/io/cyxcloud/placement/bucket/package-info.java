/** Tables and views of the bucket aggregate. */
@NullMarked
package io.cyxcloud.placement.bucket;

import org.jspecify.annotations.NullMarked;
