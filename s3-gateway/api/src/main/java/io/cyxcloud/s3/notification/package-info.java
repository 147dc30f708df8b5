/** Handlers for notification configuration, and delivery to webhooks and Kafka topics. */
@NullMarked
package io.cyxcloud.s3.notification;

import org.jspecify.annotations.NullMarked;
