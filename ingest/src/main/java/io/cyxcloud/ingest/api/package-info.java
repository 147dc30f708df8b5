/** Interfaces and configuration of the data path, as seen by the gateway and by repair. */
@NullMarked
package io.cyxcloud.ingest.api;

import org.jspecify.annotations.NullMarked;
