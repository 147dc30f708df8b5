/** The error type for failures that an operator can fix. */
@NullMarked
package io.cyxcloud.runtime.error;

import org.jspecify.annotations.NullMarked;
