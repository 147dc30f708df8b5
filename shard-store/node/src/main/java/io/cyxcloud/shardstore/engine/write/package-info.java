/** The write path: hash verification, admission and group commit. */
@NullMarked
package io.cyxcloud.shardstore.engine.write;

import org.jspecify.annotations.NullMarked;
