/** The admin endpoint for notification targets. */
@NullMarked
package io.cyxcloud.server.admin.notification;

import org.jspecify.annotations.NullMarked;
