/** The names of archive files, and the sequence that they form. Pure. */
@NullMarked
package io.cyxcloud.backup.archive.core;

import org.jspecify.annotations.NullMarked;
