/** S3 event notifications and the bucket rules that select them. */
@NullMarked
package io.cyxcloud.events.notification;

import org.jspecify.annotations.NullMarked;
