/** The sources of notification targets: the log, the settings and the environment. */
@NullMarked
package io.cyxcloud.jobs.notification;

import org.jspecify.annotations.NullMarked;
