/** End-to-end tests of garbage collection and full disks. */
@NullMarked
package io.cyxcloud.e2e.capacity;

import org.jspecify.annotations.NullMarked;
