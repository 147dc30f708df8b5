/** Gets the hashing, encryption and coding kernels compiled before the first request. */
@NullMarked
package io.cyxcloud.ingest.warmup;

import org.jspecify.annotations.NullMarked;
