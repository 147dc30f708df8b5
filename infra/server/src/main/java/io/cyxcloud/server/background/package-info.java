/** What the background jobs of buckets share: stored state, and a polling thread. */
@NullMarked
package io.cyxcloud.server.background;

import org.jspecify.annotations.NullMarked;
