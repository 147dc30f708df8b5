/** The version of the stored data formats. */
@NullMarked
package io.cyxcloud.server.format;

import org.jspecify.annotations.NullMarked;
