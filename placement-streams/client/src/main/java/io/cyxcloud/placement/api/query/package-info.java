/** Metadata queries, their responses, and the replies to commands. */
@NullMarked
package io.cyxcloud.placement.api.query;

import org.jspecify.annotations.NullMarked;
