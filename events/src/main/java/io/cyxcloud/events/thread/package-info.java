/** Background threads, and bounded parallel work. */
@NullMarked
package io.cyxcloud.events.thread;

import org.jspecify.annotations.NullMarked;
