/** Object annotations: named texts that are attached to a version. */
@NullMarked
package io.cyxcloud.s3.annotation;

import org.jspecify.annotations.NullMarked;
