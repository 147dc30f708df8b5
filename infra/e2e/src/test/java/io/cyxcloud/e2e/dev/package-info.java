/** End-to-end tests of the development cluster's processes. */
@NullMarked
package io.cyxcloud.e2e.dev;

import org.jspecify.annotations.NullMarked;
