/** The checks that an audit applies to a chunk, and their findings. Pure. */
@NullMarked
package io.cyxcloud.tools.audit.core;

import org.jspecify.annotations.NullMarked;
