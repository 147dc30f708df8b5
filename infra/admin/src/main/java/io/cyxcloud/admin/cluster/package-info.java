/** The admin endpoints for status, nodes, machines and background work. */
@NullMarked
package io.cyxcloud.admin.cluster;

import org.jspecify.annotations.NullMarked;
