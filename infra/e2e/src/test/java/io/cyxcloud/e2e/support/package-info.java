/** Probes, clients and fault injectors that tests of several subjects use. */
@NullMarked
package io.cyxcloud.e2e.support;

import org.jspecify.annotations.NullMarked;
