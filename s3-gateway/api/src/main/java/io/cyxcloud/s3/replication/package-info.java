/** Bucket replication as S3 clients see it. A console does the copying. */
@NullMarked
package io.cyxcloud.s3.replication;

import org.jspecify.annotations.NullMarked;
