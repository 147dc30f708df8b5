/** Writes and reads the archive of redacted events. */
@NullMarked
package io.cyxcloud.backup.archive;

import org.jspecify.annotations.NullMarked;
