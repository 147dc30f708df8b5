/** Exports the event log to a directory or bucket. */
@NullMarked
package io.cyxcloud.tools.archive;

import org.jspecify.annotations.NullMarked;
