/** Handlers that read, write, copy and delete objects. */
@NullMarked
package io.cyxcloud.s3.object;

import org.jspecify.annotations.NullMarked;
