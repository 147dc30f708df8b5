/** Tests of {@code cyxcloud server} with real processes under load. */
@NullMarked
package io.cyxcloud.e2e.server;

import org.jspecify.annotations.NullMarked;
