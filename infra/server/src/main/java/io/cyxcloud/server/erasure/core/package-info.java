/** The decisions of a purge, as pure functions. */
@NullMarked
package io.cyxcloud.server.erasure.core;

import org.jspecify.annotations.NullMarked;
