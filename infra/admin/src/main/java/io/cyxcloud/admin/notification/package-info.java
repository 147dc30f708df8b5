/** The admin endpoint for notification targets. */
@NullMarked
package io.cyxcloud.admin.notification;

import org.jspecify.annotations.NullMarked;
