/** MinIO's snowball uploads: tar archives that are unpacked into objects. */
@NullMarked
package io.cyxcloud.s3.snowball;

import org.jspecify.annotations.NullMarked;
