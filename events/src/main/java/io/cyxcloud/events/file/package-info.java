/** Writes that survive a power cut, and reads that refuse planted files. */
@NullMarked
package io.cyxcloud.events.file;

import org.jspecify.annotations.NullMarked;
