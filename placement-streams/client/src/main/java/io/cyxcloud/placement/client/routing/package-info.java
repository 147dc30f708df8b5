/** Routes queries to partition owners and retries them until a deadline. */
@NullMarked
package io.cyxcloud.placement.client.routing;

import org.jspecify.annotations.NullMarked;
