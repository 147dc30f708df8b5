/** The clients and resources that all roles of one process share. */
@NullMarked
package io.cyxcloud.runtime.context;

import org.jspecify.annotations.NullMarked;
