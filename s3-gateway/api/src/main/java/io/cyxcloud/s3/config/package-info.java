/** Gateway configuration. */
@NullMarked
package io.cyxcloud.s3.config;

import org.jspecify.annotations.NullMarked;
