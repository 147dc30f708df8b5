/** Copies files between local directories and buckets. */
@NullMarked
package io.cyxcloud.tools.transfer;

import org.jspecify.annotations.NullMarked;
