/** Validation of annotation names. */
@NullMarked
package io.cyxcloud.s3.annotation.core;

import org.jspecify.annotations.NullMarked;
