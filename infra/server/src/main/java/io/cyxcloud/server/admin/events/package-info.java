/** The admin endpoints for events. */
@NullMarked
package io.cyxcloud.server.admin.events;

import org.jspecify.annotations.NullMarked;
