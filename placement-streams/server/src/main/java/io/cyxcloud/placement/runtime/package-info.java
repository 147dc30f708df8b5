/** The decide-fold-store processor and the partition state that all aggregates share. */
@NullMarked
package io.cyxcloud.placement.runtime;

import org.jspecify.annotations.NullMarked;
