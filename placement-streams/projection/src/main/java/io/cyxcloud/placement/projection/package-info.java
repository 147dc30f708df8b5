/** Projects the event log into PostgreSQL tables for SQL queries. */
@NullMarked
package io.cyxcloud.placement.projection;

import org.jspecify.annotations.NullMarked;
