/**
 * The S3 API as data: every operation, and how the gateway treats each of its query parameters,
 * headers and XML elements. Routing, request validation and the compatibility document all use it.
 */
@NullMarked
package io.cyxcloud.s3.core.api;

import org.jspecify.annotations.NullMarked;
