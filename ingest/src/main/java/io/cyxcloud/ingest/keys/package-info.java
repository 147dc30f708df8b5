/** Key management: the key file, key wrapping, SSE-C keys and encrypted secrets. */
@NullMarked
package io.cyxcloud.ingest.keys;

import org.jspecify.annotations.NullMarked;
