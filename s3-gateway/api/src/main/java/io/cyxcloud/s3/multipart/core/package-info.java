/** Parses the checksum settings of multipart uploads. Pure. */
@NullMarked
package io.cyxcloud.s3.multipart.core;

import org.jspecify.annotations.NullMarked;
