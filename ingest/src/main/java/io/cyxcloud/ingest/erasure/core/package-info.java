/**
 * Erasure codes over GF(2^8): Reed-Solomon, byte-compatible with Backblaze's JavaReedSolomon, and a
 * local reconstruction code. Pure.
 */
@NullMarked
package io.cyxcloud.ingest.erasure.core;

import org.jspecify.annotations.NullMarked;
