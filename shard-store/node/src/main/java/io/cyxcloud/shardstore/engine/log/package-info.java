/** Segment files and their record format. */
@NullMarked
package io.cyxcloud.shardstore.engine.log;

import org.jspecify.annotations.NullMarked;
