/** Implements {@code Metadata} by appending commands to the log and querying partition owners. */
@NullMarked
package io.cyxcloud.placement.client;

import org.jspecify.annotations.NullMarked;
