/** Daily usage events for tenants and nodes. */
@NullMarked
package io.cyxcloud.events.usage;

import org.jspecify.annotations.NullMarked;
