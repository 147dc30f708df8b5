/** The admin endpoints for history, restores and purge. */
@NullMarked
package io.cyxcloud.admin.history;

import org.jspecify.annotations.NullMarked;
