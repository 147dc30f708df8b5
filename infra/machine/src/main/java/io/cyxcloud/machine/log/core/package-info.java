/** Decides where the log's replicas belong, and the steps that get them there. Pure. */
@NullMarked
package io.cyxcloud.machine.log.core;

import org.jspecify.annotations.NullMarked;
