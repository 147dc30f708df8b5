/** A machine's disks, its run directory and its copies of the roster. */
@NullMarked
package io.cyxcloud.machine.disk;

import org.jspecify.annotations.NullMarked;
