/** The error type for failures that an operator can fix. */
@NullMarked
package io.cyxcloud.server.error;

import org.jspecify.annotations.NullMarked;
