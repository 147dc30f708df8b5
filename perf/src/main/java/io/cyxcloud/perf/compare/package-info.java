/**
 * The {@code bench compare} command. It starts two servers, loads them in alternating turns with
 * the same client, and reports the ratios. The first server is the subject and the second its peer.
 */
@NullMarked
package io.cyxcloud.perf.compare;

import org.jspecify.annotations.NullMarked;
