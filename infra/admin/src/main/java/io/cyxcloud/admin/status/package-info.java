/** Collects the cluster status from the log and the metadata. */
@NullMarked
package io.cyxcloud.admin.status;

import org.jspecify.annotations.NullMarked;
