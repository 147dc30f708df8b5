/** In-memory metadata for tests, on the production processors and clients. */
@NullMarked
package io.cyxcloud.testkit.metadata;

import org.jspecify.annotations.NullMarked;
