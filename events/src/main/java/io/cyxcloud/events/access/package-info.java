/** Access log records, as published to {@code cyx.access-log}. */
@NullMarked
package io.cyxcloud.events.access;

import org.jspecify.annotations.NullMarked;
