/** Decider and folds of streams and chunks: quorum, health and garbage collection. Pure. */
@NullMarked
package io.cyxcloud.placement.chunk.core;

import org.jspecify.annotations.NullMarked;
