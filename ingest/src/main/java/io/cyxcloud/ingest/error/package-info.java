/** The typed failure that data path operations throw. */
@NullMarked
package io.cyxcloud.ingest.error;

import org.jspecify.annotations.NullMarked;
