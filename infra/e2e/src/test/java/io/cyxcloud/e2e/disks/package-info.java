/** End-to-end tests of disk and process failures, repair and draining. */
@NullMarked
package io.cyxcloud.e2e.disks;

import org.jspecify.annotations.NullMarked;
