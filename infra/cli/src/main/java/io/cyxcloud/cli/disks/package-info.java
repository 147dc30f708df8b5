/** Commands that run and administer disks. */
@NullMarked
package io.cyxcloud.cli.disks;

import org.jspecify.annotations.NullMarked;
