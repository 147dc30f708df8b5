/** Parses notification configuration and renders event messages. Pure. */
@NullMarked
package io.cyxcloud.s3.notification.core;

import org.jspecify.annotations.NullMarked;
