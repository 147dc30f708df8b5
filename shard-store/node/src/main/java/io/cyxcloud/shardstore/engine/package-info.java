/**
 * The storage engine for one disk: append-only segment files and an index that can be rebuilt from
 * them.
 */
@NullMarked
package io.cyxcloud.shardstore.engine;

import org.jspecify.annotations.NullMarked;
