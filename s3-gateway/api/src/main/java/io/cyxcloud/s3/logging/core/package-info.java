/** Server access log configuration and line format. Pure. */
@NullMarked
package io.cyxcloud.s3.logging.core;

import org.jspecify.annotations.NullMarked;
