/** Recordings of released versions, which every later version must open and replay. */
@NullMarked
package io.cyxcloud.e2e.compatibility;

import org.jspecify.annotations.NullMarked;
