/** Records of administrative changes, as published to {@code cyx.audit}. */
@NullMarked
package io.cyxcloud.events.audit;

import org.jspecify.annotations.NullMarked;
