/** The admin endpoints for events. */
@NullMarked
package io.cyxcloud.admin.events;

import org.jspecify.annotations.NullMarked;
