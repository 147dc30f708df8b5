/** The machines and disks of a server cluster, as immutable values. */
@NullMarked
package io.cyxcloud.machine.core;

import org.jspecify.annotations.NullMarked;
