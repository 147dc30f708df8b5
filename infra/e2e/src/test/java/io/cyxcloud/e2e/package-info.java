/** End-to-end tests of whole clusters. */
@NullMarked
package io.cyxcloud.e2e;

import org.jspecify.annotations.NullMarked;
