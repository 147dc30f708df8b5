/** The version of the stored data formats. */
@NullMarked
package io.cyxcloud.runtime.format;

import org.jspecify.annotations.NullMarked;
