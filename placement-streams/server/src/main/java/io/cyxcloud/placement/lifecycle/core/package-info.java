/** Evaluates lifecycle rules for a version at a given time. Pure. */
@NullMarked
package io.cyxcloud.placement.lifecycle.core;

import org.jspecify.annotations.NullMarked;
