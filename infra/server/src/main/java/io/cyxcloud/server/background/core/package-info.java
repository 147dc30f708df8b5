/** The states of a stored job. */
@NullMarked
package io.cyxcloud.server.background.core;

import org.jspecify.annotations.NullMarked;
