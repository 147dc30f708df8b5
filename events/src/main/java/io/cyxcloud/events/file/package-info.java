/** File operations that survive a power cut. */
@NullMarked
package io.cyxcloud.events.file;

import org.jspecify.annotations.NullMarked;
