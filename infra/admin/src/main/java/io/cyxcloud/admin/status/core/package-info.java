/** Folds events into the cluster status and its health verdict. Pure. */
@NullMarked
package io.cyxcloud.admin.status.core;

import org.jspecify.annotations.NullMarked;
