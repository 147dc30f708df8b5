/** Exports the event log to files, and keeps a bounded copy on each storage node. */
@NullMarked
package io.cyxcloud.server.logcopy;

import org.jspecify.annotations.NullMarked;
