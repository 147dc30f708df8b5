/** Tables and views of the identity aggregate. */
@NullMarked
package io.cyxcloud.placement.identity;

import org.jspecify.annotations.NullMarked;
