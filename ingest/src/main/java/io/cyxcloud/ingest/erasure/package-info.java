/** Selects the fastest erasure coding kernel for this processor and its native libraries. */
@NullMarked
package io.cyxcloud.ingest.erasure;

import org.jspecify.annotations.NullMarked;
