/** The admin endpoints for long-running jobs. */
@NullMarked
package io.cyxcloud.admin.job;

import org.jspecify.annotations.NullMarked;
