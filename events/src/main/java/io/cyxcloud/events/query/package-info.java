/** Metadata queries, their responses, and the replies to commands. */
@NullMarked
package io.cyxcloud.events.query;

import org.jspecify.annotations.NullMarked;
