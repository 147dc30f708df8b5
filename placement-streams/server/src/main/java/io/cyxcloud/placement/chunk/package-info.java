/** Tables, views and scans of the chunk aggregate. */
@NullMarked
package io.cyxcloud.placement.chunk;

import org.jspecify.annotations.NullMarked;
