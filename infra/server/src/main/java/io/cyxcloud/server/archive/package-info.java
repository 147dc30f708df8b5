/** Writes and reads the archive of redacted events. */
@NullMarked
package io.cyxcloud.server.archive;

import org.jspecify.annotations.NullMarked;
