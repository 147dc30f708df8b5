/** Handlers for lifecycle configuration. */
@NullMarked
package io.cyxcloud.s3.lifecycle;

import org.jspecify.annotations.NullMarked;
