/** Folds events into the cluster status and its health verdict. Pure. */
@NullMarked
package io.cyxcloud.server.status.core;

import org.jspecify.annotations.NullMarked;
