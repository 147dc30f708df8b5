/** MinIO's admin protocol, translated to calls of the admin API. */
@NullMarked
package io.cyxcloud.admin.minio;

import org.jspecify.annotations.NullMarked;
