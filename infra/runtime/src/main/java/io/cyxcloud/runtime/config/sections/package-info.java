/** Converts configuration sections into the settings of other modules. */
@NullMarked
package io.cyxcloud.runtime.config.sections;

import org.jspecify.annotations.NullMarked;
