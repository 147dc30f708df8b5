/** The admin endpoints for history, restores and erasure. */
@NullMarked
package io.cyxcloud.admin.history;

import org.jspecify.annotations.NullMarked;
