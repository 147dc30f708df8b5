/** The state of a migration, and the comparison of two stores. */
@NullMarked
package io.cyxcloud.jobs.migration.core;

import org.jspecify.annotations.NullMarked;
