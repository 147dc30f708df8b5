/** Export manifests and their order. Pure. */
@NullMarked
package io.cyxcloud.server.backup.core;

import org.jspecify.annotations.NullMarked;
