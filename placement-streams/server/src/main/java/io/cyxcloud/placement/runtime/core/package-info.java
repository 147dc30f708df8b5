/** Types shared by all deciders. Pure. */
@NullMarked
package io.cyxcloud.placement.runtime.core;

import org.jspecify.annotations.NullMarked;
