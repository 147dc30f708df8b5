/** End-to-end tests of gateways under hostile input, overload and large sizes. */
@NullMarked
package io.cyxcloud.e2e.gateway;

import org.jspecify.annotations.NullMarked;
