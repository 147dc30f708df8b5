/** The admin endpoints for status, disks, machines and background work. */
@NullMarked
package io.cyxcloud.admin.cluster;

import org.jspecify.annotations.NullMarked;
