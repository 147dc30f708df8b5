/** Export manifests and their order. Pure. */
@NullMarked
package io.cyxcloud.server.logcopy.core;

import org.jspecify.annotations.NullMarked;
