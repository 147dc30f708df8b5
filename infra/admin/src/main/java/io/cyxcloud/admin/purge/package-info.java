/** Admin endpoints that purge objects and follow their removal from the disks. */
@NullMarked
package io.cyxcloud.admin.purge;

import org.jspecify.annotations.NullMarked;
