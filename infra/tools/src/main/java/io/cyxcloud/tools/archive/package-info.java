/** Exports the event log to a directory or bucket, and imports it into an empty cluster. */
@NullMarked
package io.cyxcloud.tools.archive;

import org.jspecify.annotations.NullMarked;
