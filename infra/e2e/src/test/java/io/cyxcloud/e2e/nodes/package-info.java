/** End-to-end tests of node and process failures, repair and draining. */
@NullMarked
package io.cyxcloud.e2e.nodes;

import org.jspecify.annotations.NullMarked;
