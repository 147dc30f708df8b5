/** Tables, views and scans of the object aggregate. */
@NullMarked
package io.cyxcloud.placement.object;

import org.jspecify.annotations.NullMarked;
