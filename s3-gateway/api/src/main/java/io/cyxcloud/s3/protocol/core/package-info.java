/** The S3 wire protocol: headers, XML, ranges, names, dates and errors. Pure. */
@NullMarked
package io.cyxcloud.s3.protocol.core;

import org.jspecify.annotations.NullMarked;
