/** The admin endpoints for long-running jobs. */
@NullMarked
package io.cyxcloud.server.admin.job;

import org.jspecify.annotations.NullMarked;
