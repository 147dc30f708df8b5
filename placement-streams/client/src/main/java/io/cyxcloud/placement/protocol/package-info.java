/** Framing and TLS of the metadata query protocol. */
@NullMarked
package io.cyxcloud.placement.protocol;

import org.jspecify.annotations.NullMarked;
