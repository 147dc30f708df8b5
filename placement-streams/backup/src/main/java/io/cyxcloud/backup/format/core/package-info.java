/** Export manifests and their order. Pure. */
@NullMarked
package io.cyxcloud.backup.format.core;

import org.jspecify.annotations.NullMarked;
