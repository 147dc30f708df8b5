/** Daily usage events for tenants and disks. */
@NullMarked
package io.cyxcloud.events.usage;

import org.jspecify.annotations.NullMarked;
