/** The decisions of a purge, as pure functions. */
@NullMarked
package io.cyxcloud.backup.purge.core;

import org.jspecify.annotations.NullMarked;
