/** The admin endpoints for history, restores and erasure. */
@NullMarked
package io.cyxcloud.server.admin.history;

import org.jspecify.annotations.NullMarked;
