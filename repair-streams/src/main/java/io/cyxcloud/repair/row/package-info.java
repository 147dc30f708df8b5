/** The rows of the repair service's state store. */
@NullMarked
package io.cyxcloud.repair.row;

import org.jspecify.annotations.NullMarked;
